import type { ClusterFacts } from "@bft/cluster/model/model";
import { newModel, observe, type WatchAction } from "@bft/cluster/model/observe";
import { range } from "@bft/core";
import { expect } from "chai";
import * as fc from "fast-check";
import { SEEDS } from "../../../../test/support/profile.ts";
import {
  facts,
  isBusy,
  isDown,
  isPaused,
  reported,
  runs,
  START_MS,
  slot,
  starts,
  status,
} from "../../../cluster/test/support/fixtures.ts";
import { titleLine, verdictLines } from "../../src/dashboard/headline.ts";
import { notesOf } from "../../src/dashboard/overview/notes.ts";
import { lineText } from "../../src/terminal/line.ts";
import { idsIn, pattern } from "../account/words.ts";
import { dashboard } from "../support/screens.ts";

const CONDITIONS = [
  "up",
  "down",
  "paused",
  "lying",
  "starting",
  "busy",
  "recovering",
  "forked",
  "drifted",
  "former liar",
] as const;

/** A replica that has `forked` executed another proposal. One that has `drifted` has only another state. */
type Condition = (typeof CONDITIONS)[number];

/** A cluster as the test has made it. Replica 0 leads, and all replicas have proof against those in `proven`. */
interface World extends Pick<ClusterFacts, "protocol" | "faults" | "crashes" | "stakes" | "quorum"> {
  readonly conditions: readonly Condition[];
  readonly proven: readonly number[];
}

const SHAPES = [
  { protocol: "pbft", replicas: 4, faults: 1, quorum: 3 },
  { protocol: "pbft", replicas: 7, faults: 2, quorum: 5 },
  { protocol: "raft", replicas: 5, faults: 2, quorum: 3 },
  { protocol: "mysticeti", replicas: 4, faults: 1, quorum: 3 },
  { protocol: "hotstuff", replicas: 6, faults: 1, crashes: 1, quorum: 4 },
  { protocol: "tendermint", replicas: 5, faults: 3, quorum: 7, stakes: [3, 3, 2, 1, 1] },
] as const;

const condition = fc.oneof({ weight: 3, arbitrary: fc.constant<Condition>("up") }, fc.constantFrom(...CONDITIONS));
const worlds = fc.constantFrom(...SHAPES).chain(({ replicas, ...shape }) => {
  const conditions = fc.array(condition, { minLength: replicas, maxLength: replicas });
  return fc.record({ conditions, proven: fc.subarray([0, 1]) }).map((drawn) => ({ ...shape, ...drawn }) as World);
});

function actionsOf({ conditions, protocol, quorum, proven }: World, id: number): readonly WatchAction[] {
  const own = conditions[id];
  if (own === "down") return [isDown(id)];
  if (own === "starting") return [starts(id, null)];
  const machine = {
    quorum,
    lastExecuted: 1,
    slots: [slot(1, conditions.length, { digest: own === "forked" || own === "former liar" ? "other" : "usual" })],
    checkpoint: { seq: 1, stateDigest: own === "drifted" ? "other" : "usual" },
    ...(own === "recovering" && { abstaining: { until: 9 } }),
  };
  const lie = { behaviour: own === "lying" ? "silent" : null, liesTold: own === "lying" || own === "former liar" ? 1 : 0 };
  const up = [runs(id), reported(status(id, conditions.length, { protocol, machine, convicted: proven, ...lie }))];
  if (own === "busy") return [...up, isBusy(id)];
  return own === "paused" ? [...up, isPaused(id)] : up;
}

const WORDS: Readonly<Record<string, Condition>> = {
  lies: "lying",
  lie: "lying",
  "cannot vote yet": "recovering",
};
const FAULTY: readonly Condition[] = ["down", "paused", "lying", "recovering"];
const VOTING: readonly Condition[] = ["up", "forked", "drifted", "former liar"];
const SILENT: readonly Condition[] = ["down", "paused", "starting", "busy"];

const idsWith = ({ conditions }: World, ...some: readonly Condition[]) =>
  range(conditions.length).filter((id) => some.includes(conditions[id] ?? "up"));
const heldBy = (world: World, ...some: readonly Condition[]) =>
  idsWith(world, ...some).reduce((total, id) => total + (world.stakes?.[id] ?? 1), 0);
const spareOf = (world: World) => world.faults + (world.crashes ?? 0) - heldBy(world, ...FAULTY);
const are = (world: World, ids: string, ...some: readonly Condition[]) =>
  idsIn(ids).every((id) => idsWith(world, ...some).includes(id));
/** The stakes add up to ten. */
const amountIn = (text: string) => Number.parseFloat(text) / (text.includes("%") ? 10 : 1);

const FAULT = "IDS (?:(?:is|are) (down|paused|starting|busy)|(lies?|cannot vote yet))";
const FAULTS = `((?:${FAULT.replaceAll(/\((?!\?)/g, "(?:")}(?:, | and )?)+)`;

/** The replicas that a text about faults names, or null if it is false. */
function namedIn(world: World, text: string): readonly number[] | null {
  const parts = [...text.matchAll(pattern(FAULT, "g"))];
  const isTrue = parts.every(([, ids = "", state, verb = ""]) => are(world, ids, (state ?? WORDS[verb]) as Condition));
  return isTrue ? parts.flatMap(([, ids = ""]) => idsIn(ids)) : null;
}

function differ({ conditions }: World, first: string, second: string, ...odd: readonly Condition[]): boolean {
  const [one, other] = [first, second].map((id) => odd.includes(conditions[Number(id)] ?? "up"));
  return one !== other;
}

type Claim = readonly [pattern: string, holds: (world: World, ...groups: string[]) => boolean];

const CLAIMS: readonly Claim[] = [
  [
    "The cluster works, and no replica is faulty( any more)?",
    (world, anyMore) => idsWith(world, ...VOTING).length === world.conditions.length && !!anyMore === world.proven.length > 0,
  ],
  [
    `Works, although ${FAULTS}`,
    (world, text) =>
      heldBy(world, ...VOTING) >= world.quorum &&
      namedIn(world, text)?.length === world.conditions.length - idsWith(world, ...VOTING).length,
  ],
  [FAULTS, (world, text) => namedIn(world, text) !== null],
  ["One more fault would be too many", (world) => spareOf(world) === 0],
  [
    "The cluster tolerates (\\S+) more (faults?|faulty stake|crash|crashes)",
    (world, amount, kind) =>
      amountIn(amount) === spareOf(world) &&
      heldBy(world, "starting", "busy") === 0 &&
      kind.startsWith("crash") === (world.protocol === "raft" || !!world.crashes),
  ],
  [
    "IDS lies?, but the cluster tolerates only (\\S+) (?:liars?|lying stake)",
    (world, ids, amount) =>
      are(world, ids, "lying") && amountIn(amount) === world.faults && heldBy(world, "lying") > world.faults,
  ],
  ["IDS lies?, but Raft tolerates only crashes", (world, ids) => are(world, ids, "lying") && world.protocol === "raft"],
  [
    "Correct replicas could execute different things \\(a fork\\)",
    (world) => heldBy(world, "lying") > (world.protocol === "raft" ? 0 : world.faults),
  ],
  [
    "A fork at SEQ 1: (correct )?replicas (\\d) and (\\d) executed different things",
    (world, correct, first, second) =>
      differ(world, first, second, "forked", "former liar") &&
      !!correct === are(world, `${first}, ${second}`, "up", "forked", "drifted", "recovering", "paused", "busy"),
  ],
  ["Replicas (\\d) and (\\d) had different states at SEQ 1", (world, first, second) => differ(world, first, second, "drifted")],
  ["Answers cannot be trusted; see: bft check", (world) => idsWith(world, "forked", "drifted").length > 0],
  ["Answers cannot be trusted; see: bft explain", (world) => idsWith(world, "former liar").length > 0],
  [
    "Only (\\d) of (\\d) replicas can vote, but a quorum is (\\d)",
    (world, up, of, quorum) =>
      +of === world.conditions.length &&
      +quorum === world.quorum &&
      +up === +of - idsWith(world, "down", "paused", "recovering").length,
  ],
  ["\\w+ 0 is (down|paused|starting|busy)", (world, state) => world.conditions[0] === state],
  [
    "The next request starts a view change|The others elect another leader after a timeout",
    (world) => are(world, "0", ...SILENT),
  ],
  [
    "The others stop waiting for that (?:leader|proposer) after a timeout",
    (world) => ["hotstuff", "tendermint"].includes(world.protocol) && are(world, "0", ...SILENT),
  ],
  [
    "It is proven that IDS lied: (?:it|each) signed two conflicting messages",
    ({ proven }, ids) => idsIn(ids).join() === proven.join(),
  ],
  [
    "(?:It|Replica 0) still stays the primary, as long as requests finish in time",
    (world) => world.protocol === "pbft" && world.proven.includes(0) && !are(world, "0", ...SILENT),
  ],
];

/** The other verdicts keep the words of `bft status`, which the tests of `verdictOf` check. */
function sentencesOf(world: World): readonly string[] {
  const { conditions, proven: _, ...shape } = world;
  const own = { ...facts(), ...shape, addresses: conditions.map(String) };
  const cluster = range(conditions.length)
    .flatMap((id) => actionsOf(world, id))
    .reduce(observe, newModel(own, START_MS));
  const [[, bar, ...words] = []] = verdictLines(cluster, 1000, 1);
  const notes = notesOf({ ...dashboard([]), cluster }).map(({ text }) => text);
  const verdict = lineText(words)
    .trim()
    .split(/(?<=\.) /);
  const isQuoted = /UNKNOWN|STARTING|STALLED/.test(bar?.text ?? "");
  const told = isQuoted ? verdict.filter((sentence) => /^(Only|Replicas?|One more|The cluster) /.test(sentence)) : verdict;
  return [...told, ...notes].map((sentence) => sentence.replace(/\.$/, ""));
}

describe("the dashboard's verdict and its notes", () => {
  it("say only what is true, whichever replicas are faulty", async () => {
    const unused = new Set(CLAIMS);
    const isTrue = (world: World, sentence: string) =>
      CLAIMS.some((claim) => {
        const groups = pattern(`^(?:${claim[0]})$`).exec(sentence)?.slice(1);
        if (groups !== undefined) unused.delete(claim);
        return groups !== undefined && claim[1](world, ...groups);
      });
    function check(world: World): void {
      const wrong = sentencesOf(world).filter((each) => !isTrue(world, each));
      expect(wrong, wrong.join(". ")).to.deep.equal([]);
    }
    for (const seed of SEEDS) await fc.assert(fc.property(worlds, check), { seed, numRuns: 3000 });
    expect([...unused].map(([text]) => text)).to.deep.equal([]);
  });

  it("do not say that too few replicas tolerate a fault", () => {
    const three = { ...facts(), protocol: "phase-king", addresses: facts().addresses.slice(0, 3) };
    expect(lineText(titleLine(newModel(three), 80))).to.contain("3 replicas, too few for 1 fault");
  });
});
