// @ts-check
// Builds everything, and then runs one of the harnesses (test/README.md): `launch.mjs [options of Node.js] file.ts [arguments]`.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { build, keepThisBuild } from "./build.mjs";
import { exitCodeOf } from "./lib/child.mjs";
import { compiledPath } from "./lib/paths.mjs";
import { runMain } from "./lib/say.mjs";

await runMain(async () => {
  await build();
  keepThisBuild();
  const args = process.argv.slice(2);
  const harness = args.findIndex((arg) => arg.endsWith(".ts"));
  const child = spawn(process.execPath, args.with(harness, compiledPath(args[harness] ?? "")), { stdio: "inherit" });
  for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"])) process.on(signal, () => child.kill(signal));
  const [code, signal] = await once(child, "exit");
  return exitCodeOf(code, signal);
});
