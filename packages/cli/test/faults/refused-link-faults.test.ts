import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createCluster } from "@bft/replica";
import { expect } from "chai";
import Link from "../../src/commands/link.ts";
import Partition from "../../src/commands/partition.ts";
import { refusal } from "../support/refusal.ts";

describe("invalid arguments for a link fault", () => {
  let dir: string;
  before(async () => {
    dir = await mkdtemp(join(tmpdir(), "bft-links-"));
    await createCluster({ dir: join(dir, ".bft"), faults: 1, service: "kv", basePort: null });
  });
  after(() => rm(dir, { recursive: true }));

  const cases: readonly (readonly [command: typeof Link | typeof Partition, args: string, says: RegExp])[] = [
    [Partition, "", /<group>.*is missing/],
    [Partition, "0,7 1,2,3", /replica 7 does not exist; this cluster has replicas 0 to 3/],
    [Partition, "0,1 1,2,3", /replica 1 is named twice/],
    [Partition, "0,1,2,3", /all replicas are in one group/],
    [Partition, "0,,1 2", /"0,,1" is not a group/],
    [Partition, "0 1 2 --one-way", /--one-way takes only two groups/],
    [Link, "0 0 --drop 1", /no link to itself/],
    [Link, "0 9 --drop 1", /replica 9 does not exist/],
    [Link, "0 1", /--delay 50ms.*--off/],
    [Link, "0 1 --drop 10", /--drop must be a number from 0 to 1, such as 0.1, not "10"/],
    [Link, "0 1 --delay 2m", /--delay can be at most 60s/],
    [Link, "0 1 --delay 50", /has no unit; write/],
    [Link, "0 1 --drop 1 --kind commit,", /--kind needs a kind of message/],
    [Link, "--kind prepare 0 1 --drop 1 --kind commit,vote", /send each other no "vote"/],
    [Link, "0 1 --off --drop 0.5", /--off.*omit the other flags/],
  ];
  for (const [command, args, says] of cases)
    it(`bft ${command.name.toLowerCase()} ${args} fails with a one-sentence error`, async () => {
      const { exitCode, message } = await refusal(command, ...args.split(" ").filter(Boolean), "--dir", join(dir, ".bft"));
      expect(message).to.match(says);
      expect(exitCode).to.equal(2);
    });
});
