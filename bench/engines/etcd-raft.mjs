// @ts-check
// `npm run bench -- etcd-adapter` builds docs/examples/etcd-raft with Debian's etcd, and runs it in the simulator: first as it is,
// then with mistakes. A number limits the seeds of each run.
// `npm run bench -- etcd-adapter skeleton` runs the tests of the skeleton in Go.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { run } from "../../scripts/lib/child.ts";
import "../../scripts/lib/leftovers.ts";
import { inRoot } from "../../scripts/lib/paths.ts";
import { runMain, say, UserError } from "../../scripts/lib/say.ts";

const SOURCES = "/usr/share/gocode";
const ENGINE = "go.etcd.io/etcd/raft";
const seeds = process.argv[2] ?? "100";

const ADAPTER = "docs/examples/etcd-raft/main.go";
const adapter = readFileSync(inRoot(ADAPTER), "utf8");
/** The seed for engines that are as old as Debian's. */
const seed = [...readFileSync(inRoot("docs/examples/etcd-raft/README.md"), "utf8").matchAll(/```go\n(.*?)```/gs)][1]?.[1] ?? "";

/** @type {readonly (readonly [name: string, change: (code: string) => string, expected: RegExp])[]} */
const VARIANTS = [
  ["as it is", (code) => code, /^no violation/m],
  [
    "sends before it saves",
    (code) => code.replace(/(\t\t\/\/ Save\n.*?)(\t\t\/\/ Send\n.*?)(?=\t\t\/\/ Apply)/s, "$2$1"),
    /^\d+ violation/m,
  ],
  ["never waits for the disk", (code) => code.replace("ready.MustSync", "false"), /^\d+ violation/m],
  ["executes repeated requests", (code) => code.replace("!r.executed[id]", "true"), /^\d+ violation/m],
];

await runMain(async () => {
  if (process.argv[2] === "skeleton")
    return (await run(process.execPath, ["scripts/test.ts", "test/toolchains/adapters/go.test.ts"])).code;
  if (!existsSync(path.join(SOURCES, "src", ENGINE)))
    throw new UserError("Go or the engine is missing; on Debian: apt-get install golang-go golang-etcd-server-dev");
  const folder = mkdtempSync(path.join(tmpdir(), "bft-engine-"));
  let failed = 0;
  try {
    for (const [index, [name, change, expected]] of VARIANTS.entries()) {
      const code = change(adapter);
      if (index > 0 && code === adapter) throw new UserError(`${ADAPTER} has changed, so there is no mistake "${name}"`);
      const place = path.join(folder, String(index));
      mkdirSync(place);
      writeFileSync(path.join(place, "main.go"), code.replaceAll("go.etcd.io/raft/v3", ENGINE));
      writeFileSync(path.join(place, "seed.go"), seed);
      const env = { ...process.env, GO111MODULE: "off", GOPATH: SOURCES };
      const built = await run("go", ["build", "-ldflags=-w", "-o", "replica", "."], { capture: true, env, cwd: place });
      if (built.code !== 0) throw new UserError(`the adapter cannot be built:\n${built.output}`);
      const args = ["sim", "run", "--protocol", "./replica", "--seeds", seeds];
      const { output } = await run(inRoot("bft"), args, { capture: true, cwd: place });
      const isExpected = expected.test(output);
      failed += isExpected ? 0 : 1;
      say(`${isExpected ? "as expected" : "UNEXPECTED "}  ${name}\n${output}`);
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
  return failed === 0 ? 0 : 1;
});
