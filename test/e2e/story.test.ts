import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";

/**
 * Decides one batch, with votes outside its phases. It has two mistakes: a replica votes final after a fallback skip,
 * and split votes give no reason to skip.
 */
const SLOTS = `const about = { slot: "number", seq: "number", digest: "digest", id: "digest" };
export default {
  title: "Slots",
  tolerates: "lies",
  clientsAsk: "all",
  phases: ["block", "notar"],
  words: { view: "slot" },
  messages: {
    block: { ...about, batch: "batch" },
    notar: about,
    skip: { slot: "number", fallback: "boolean" },
    final: { slot: "number" },
    copy: { ...about, batch: "batch" },
    hello: { note: "text" },
    decided: { seq: "number", batch: "batch", notarization: "notarization", finalization: "finalization" },
  },
  certificates: {
    notarization: { of: "notar", same: ["slot", "seq", "digest", "id"] },
    finalization: { of: "final", same: ["slot"] },
    skipping: { of: "skip", same: ["slot"] },
    doubt: { of: "skip", same: ["slot"], votes: ({ faults }) => faults + 1 },
  },
  start(replica) {
    const my = replica.remember({ slot: 0, block: null, skipped: -1 });
    function skip(fallback) {
      if (my.skipped < my.slot) replica.tell({ kind: "skip", slot: my.slot, fallback });
      my.skipped = my.slot;
    }
    function finish({ slot, seq, digest, id, batch }) {
      replica.tell({ kind: "notar", slot, seq, digest, id });
      const notarization = replica.certificate("notarization", my.block);
      if (!notarization) return replica.waited("copy", replica.timeout) && replica.tell({ ...my.block, kind: "copy" });
      replica.tell({ kind: "final", slot });
      const finalization = replica.certificate("finalization", { slot });
      if (finalization) replica.execute(batch, { kind: "decided", seq, batch, notarization, finalization });
    }
    return {
      advance() {
        if (replica.executed > 0) return;
        if (replica.certificate("skipping", { slot: my.slot })) Object.assign(my, { slot: my.slot + 1, block: null });
        const { slot } = my;
        Object.assign(replica, { view: slot, leader: replica.leaderAt(slot) });
        const block = replica.heard({ kind: "block", slot }).get(replica.leader);
        const batch = !block && replica.id === replica.leader && replica.take();
        if (batch) replica.tell({ kind: "block", slot, seq: 1, digest: batch.digest, id: replica.hash(slot), batch });
        if (block && !my.block && my.skipped < slot) my.block = block;
        if (!my.block) return replica.waited("slot", replica.timeout, slot) && skip(false);
        if (replica.heard({ kind: "skip", slot }).has(3)) skip(true);
        finish(my.block);
      },
    };
  },
};
`;

const notar = (slot: number, x: string, id: string) =>
  `notar {slot: ${slot}, seq: 1, digest: <digest of set x ${x}>, id: <${id}>}`;

const forkWith = (secondId: string) => [
  "deliver request from client 0 to 0",
  "deliver request from client 1 to 1",
  "deliver block from 0 to 1",
  "fire 2's timer slot",
  "liar 3 tells 1: skip {slot: 0, fallback: false}",
  'liar 3 tells 2: hello {note: "hi"}',
  "deliver notar from 0 to 1",
  "deliver notar from 1 to 0",
  ...[0, 1].map((to) => `liar 3 tells ${to}: ${notar(0, "a", "id in block view 0 from 0")}`),
  "deliver final from 1 to 0",
  "liar 3 tells 0: final {slot: 0}",
  "deliver skip from 2 to 1",
  "deliver skip from 1 to 2",
  "liar 3 tells 2: skip {slot: 0, fallback: false}",
  "deliver block {slot: 1} from 1 to 2",
  "deliver notar {slot: 1} from 1 to 2",
  "deliver notar {slot: 1} from 2 to 1",
  ...[1, 2].map((to) => `liar 3 tells ${to}: ${notar(1, "b", secondId)}`),
  "deliver final {slot: 1} from 2 to 1",
  "liar 3 tells 1: final {slot: 1}",
  "end of faults; none must finish within 1 ms",
];

/** The liar proposes one batch in two different blocks. */
const STALL = [
  ...[1, 2, 3].map(
    (to) =>
      `liar 0 tells ${to}: block {slot: 0, seq: 1, digest: <digest of set x a>, id: {$hash: ${to < 3}}, batch: <batch of set x a>}`,
  ),
  "end of faults; 1, 2, 3 must finish within 10000 ms",
];

function transcriptOf(liar: number, drop: number, lines: readonly string[], checker: string): string {
  const settings = ["protocol: ./slots.js", `liars: ${liar} silent`, "without: finality", `drop: ${drop}`];
  const script = ['client 0 submits "set x a"', 'client 1 submits "set x b"', ...lines].map((line, at) => `  ${at} ms  ${line}`);
  return [...settings, "script:", ...script, `expect: ${checker} violated\n`].join("\n");
}

describe("the story of a protocol with votes outside its phases", () => {
  const FINDINGS = "bft-test/slots.js/findings";
  let lab: Lab;
  const write = (file: string, text: string) => writeFileSync(join(lab.dir, file), text);

  before(async () => {
    lab = await Lab.open();
    mkdirSync(join(lab.dir, FINDINGS), { recursive: true });
    write("slots.js", SLOTS);
    write(`${FINDINGS}/fork.txt`, transcriptOf(3, 1, forkWith("id in block slot 1 seq 1 from 1"), "agreement"));
    write(`${FINDINGS}/stall.txt`, transcriptOf(0, 0, STALL, "liveness"));
  });
  after(() => lab.close());

  async function told(...args: readonly string[]): Promise<string> {
    const { stdout, stderr } = await lab.run(...args);
    return (stdout + stderr).replace(/\s+/g, " ");
  }

  it("has the proofs of both decisions, all votes of their slots, and the liar's messages", async () => {
    expect(await told("sim", "replay", `${FINDINGS}/fork.txt`))
      .to.include('a quorum is 3, but "doubt" takes 2 votes.')
      .and.include(
        'executes "set x a". Its proof has notar for "set x a" in slot 0 from 0, 1 and 3; final in slot 0 from 0, 1 and 3.',
      )
      .and.include(
        'executes "set x b". Its proof has notar for "set x b" in slot 1 from 1, 2 and 3; final in slot 1 from 1, 2 and 3.',
      )
      .and.include("Replicas 1, 2 and 3 send skip: 2 and 3 with nothing; 1 with fallback. Replicas 0, 1 and 3 send final.")
      .and.include('Replicas 0, 1 and 3 send notar for "set x a"')
      .and.include("Liar 3 also sends hello with note = hi to 2.")
      .and.not.match(/is set when| 0 lies/);
  });

  it("draws the votes that name no batch", async () => {
    expect(await told("sim", "replay", `${FINDINGS}/fork.txt`)).to.include("skip skip skip fallback final final final");
  });

  it("shows the split votes of a stall, and adds up neither copies nor votes for different blocks", async () => {
    expect(await told("sim", "replay", `${FINDINGS}/stall.txt`))
      .to.include(
        'Each of 1 and 2 has sent notar for "set x a" (block a) in slot 0, and lacks a quorum: it holds those of 1 and 2',
      )
      .and.include(`Replica 3 has sent notar for "set x a" (block a') in slot 0, and lacks a quorum: it holds only its own`)
      .and.include("only its own, besides different ones from 1 and 2")
      .and.include("apart from repeating notar and copy")
      .and.not.match(/sent copy|hears 1,2,3|wait for each other/);
  });

  it("has titles in the protocol's own words, under the ids of release 0.7.0", async () => {
    expect(await told("test", "./slots.js", "--replay-only", "--jobs", "1"))
      .to.include("fork-d7c123d1: correct replicas send notar for both batches, in different slots; needs lies")
      .and.include("stall-ed572c83: replicas are stuck after notar; needs lies");
  });

  it("takes no hash from a message with other numbers than the script names, and refuses an unknown field", async () => {
    const lines = forkWith("id in block slot 2 seq 1 from 1");
    write("wrong.txt", transcriptOf(3, 1, lines, "agreement"));
    expect(await told("sim", "replay", "wrong.txt")).to.include("this run has no <id in block slot 2 seq 1 from 1>");
    write("wrong.txt", transcriptOf(3, 1, lines.with(2, "deliver block {view: 7} from 0 to 1"), "agreement"));
    expect(await told("sim", "replay", "wrong.txt")).to.match(
      /line \d+: there is no field block.view.*; correct its name, or remove it/,
    );
  });
});
