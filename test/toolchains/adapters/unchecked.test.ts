import { execFileSync } from "node:child_process";
import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../../support/lab.ts";
import { SEED } from "../../support/profile.ts";
import { inProject } from "../../support/project.ts";
import { hasGo } from "./has-go.ts";

const within = (outer: string, fields: readonly string[]) => fields.map((field) => `${outer}.${field}`);

const SIGNED = [...within("Words", ["Type", "Height", "Round", "Block.Nonce", "Block.Requests"]), "From", "Signature"];
const SIGNATURE = ["Signer", "LockView", "Bytes"];
const TIMEOUTS = ["View", "Signatures", ...within("Signatures", SIGNATURE)];
const CERTIFICATE = ["Block", ...TIMEOUTS];
const BLOCK = ["View", "Nonce", "Requests", ...within("Certificate", CERTIFICATE)];
const SIGNED_VIEW = ["View", ...within("Signature", SIGNATURE)];

const SKELETONS = {
  go: { flags: [], fields: ["proposal", "vote", "timeout"].flatMap((type) => within(type, SIGNED)) },
  "go-chained": {
    flags: ["--like", "go-chained"],
    fields: [
      ...within("proposal.Proposal", [...within("Block", BLOCK), ...within("Timeouts", TIMEOUTS)]),
      ...within("vote.Vote", ["Block", ...SIGNED_VIEW]),
      ...within("timeout.Timeout", [...SIGNED_VIEW, ...within("Lock", CERTIFICATE), ...within("Timeouts", TIMEOUTS)]),
      "fetch.Fetch",
      ...within("fetched.Fetched", BLOCK),
    ],
  },
};

for (const [name, { flags, fields }] of Object.entries(SKELETONS))
  describe(`an unchecked field is found in the skeleton ${name}`, function () {
    this.timeout(600_000);
    let lab: Lab;

    before(async function () {
      lab = await Lab.open();
      if (!hasGo()) this.skip();
      await lab.ok("new", "adapter", "mine", ...flags);
      const adapter = join(lab.dir, "mine/adapter.go");
      writeFileSync(adapter, readFileSync(adapter, "utf8").replace(/(?<=\*adapter\) )(Fields|Pack|Receive)\(/g, "own$1("));
    });
    after(() => lab.close());

    for (const field of fields)
      it(field, async () => {
        const wrapper = readFileSync(inProject("test/toolchains/adapters/unchecked.go"), "utf8");
        writeFileSync(join(lab.dir, "mine/unchecked.go"), wrapper.replace("UNCHECKED", field));
        execFileSync(join(lab.dir, "mine/build.sh"), { cwd: join(lab.dir, "mine") });
        // The lab's commands share a process, which knows a program by its name.
        const program = `mine/${field.replaceAll(".", "-")}`;
        renameSync(join(lab.dir, "mine/replica"), join(lab.dir, program));
        // The stand-in for an engine has no lock, and its fork or the wrong answers after it would end the search.
        const ofFork = "agreement,exactly-once,answered,client-order,linearizability";
        const search = [`--without=liveness,${ofFork}`, "--work=120", `--seed=${SEED}`, "--jobs=1", "--json"];
        const { stdout } = await lab.run("sim", "explore", "--protocol", program, ...search);
        rmSync(join(lab.dir, program));
        expect(JSON.parse(stdout).violation?.what, stdout).to.include(`the planted crash behind ${field}\n`);
      });
  });
