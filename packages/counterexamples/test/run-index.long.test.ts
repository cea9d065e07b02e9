import { ascending, groupBy, objectOf } from "@bft/core";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { contentOf, drawPlan, type Plan, simulate, type World } from "@bft/sim";
import { expect } from "chai";
import { seeds } from "../../../test/support/profile.ts";
import { RunIndex, RunRecording } from "../src/index.ts";

type Replica = Parameters<CustomProtocol["start"]>[0];

const VIEWS = 6;
const STEPS_MAX = 1_500;
const SAME = ["view", "seq", "digest"];
const about = { view: "number", seq: "number", digest: "digest" };

/** In each view, a replica votes for its own batch, and later for the empty one. That is unsafe, but rich in votes. */
function fickle(counts: string | null, running: Map<number, Replica>): CustomProtocol {
  const protocol = {
    tolerates: "lies",
    clientsAsk: "all",
    stakes: true,
    phases: ["propose", "vote"],
    messages: { propose: { ...about, batch: "batch" }, vote: counts === null ? about : { signed: about, counts } },
    certificates: { votes: { of: "vote", same: SAME } },
    ...(counts !== null && { decides: ["votes"] }),
    start(replica: Replica) {
      const my = replica.remember({ turn: 0 });
      return {
        advance() {
          running.set(replica.id, replica);
          replica.view = Math.floor(my.turn / 2);
          if (replica.view >= VIEWS || !replica.waited("turn", 150, my.turn)) return;
          const batch = (my.turn % 2 === 0 && replica.take()) || replica.nothing;
          const ballot = { view: replica.view, seq: replica.executed + 1, digest: batch.digest };
          my.turn += 1;
          replica.tell({ kind: "propose", ...ballot, batch });
          replica.tell({ kind: "vote", ...ballot });
        },
      };
    },
  };
  return protocol as unknown as CustomProtocol;
}

/** After each step of a correct replica, asks its interpreter who has voted for each thing. */
function observed(plan: Plan, running: ReadonlyMap<number, Replica>, isResent: boolean) {
  const recording = new RunRecording();
  const ballots = new Map<string, Record<string, unknown>>();
  const truths: { replica: number; tick: number; key: string; skipsOwn: boolean; voters: readonly number[]; stake: number }[] =
    [];
  let [tick, read] = [0, 0];
  let world: World;
  simulate(plan, recording.observe, [], {
    onFlight: recording.onFlight,
    onWorld(started) {
      world = started;
      recording.onWorld(started);
    },
    onStep(step) {
      recording.onStep(step);
      if (++tick === STEPS_MAX) world.end();
      for (const { signed } of recording.letters.slice(read)) {
        const { kind, fields } = contentOf(world.protocol.core, signed);
        const key = SAME.map((field) => JSON.stringify(fields[field])).join();
        if (kind === "vote") ballots.set(key, { kind, ...objectOf(SAME, (field) => fields[field]) });
      }
      read = recording.letters.length;
      const replica = running.get(step.replica) as Replica;
      for (const [key, fields] of ballots) {
        // Whether a restart brings back an own vote that is no longer resent depends on when the log was compacted.
        const isPast = Number(fields["view"]) < replica.view || Number(fields["seq"]) <= replica.executed;
        const skipsOwn = isPast && isResent && Number(recording.starts.get(step.replica)?.length) > 1;
        const voters = ascending(replica.heard(fields).keys()).filter((id) => !skipsOwn || id !== step.replica);
        truths.push({ replica: step.replica, tick, key, skipsOwn, voters, stake: replica.stakeOf(voters) });
      }
    },
  });
  return { index: new RunIndex(plan, recording), truths };
}

function planOf(protocol: string, seed: number, stakes: readonly number[] | undefined): Plan {
  const drawn = drawPlan(seed, { protocol, liars: 0, size: "small", mode: "random", ...(stakes ? { stakes } : { f: 1 }) });
  const restarts = [0, 1, 2, 3].flatMap((replica): Plan["actions"] => {
    const at = 300 + ((seed * 137 + replica * 311) % 1_200);
    return [
      { at, kind: "crash", replica, effects: 0, torn: 0 },
      { at: at + 20, kind: "restart", replica },
    ];
  });
  const actions = [...drawn.actions.filter(({ kind }) => kind === "submit"), ...restarts].sort((a, b) => a.at - b.at);
  const without = ["contradictions", "agreement", "finality", "decisions", "agreements", "answered", "liveness"];
  return { ...drawn, actions, without, heal: { at: 3_000, core: [], withinMs: 0 } };
}

describe("the index of a run", () => {
  for (const counts of [null, "first", "each"])
    for (const stakes of [undefined, [4, 3, 3, 2, 1]]) {
      const file = counts === null ? "a plain file" : `a file with decides and counts: "${counts}"`;
      it(`counts the votes that the interpreter holds, for ${file}${stakes ? ", with stakes" : ""}`, () => {
        const running = new Map<number, Replica>();
        const protocol = `./fickle-${counts}-${stakes?.length}.js`;
        addProtocol(protocol, fickle(counts, running));
        const seen = { forgotten: false, doubleVote: false, ignored: false, decision: false };
        for (const seed of seeds(3, 100)) {
          const { index, truths } = observed(planOf(protocol, seed, stakes), running, counts === "each");
          const votes = index.sent.filter(({ signed }) => contentOf(index.protocol, signed).kind === "vote");
          const ballots = groupBy(votes, (vote) => index.ballotOf(vote, SAME).join());
          for (const { replica, tick, key, skipsOwn, ...truth } of truths) {
            const alike = ballots.get(key)?.filter(({ from }) => !skipsOwn || from !== replica) ?? [];
            const { voters, stake, held } = index.count(alike, replica, tick);
            const counted = JSON.stringify({ voters: ascending(voters), stake });
            if (counted !== JSON.stringify(truth))
              expect.fail(`seed ${seed}, replica ${replica}, tick ${tick}, ${key}: ${counted}, not ${JSON.stringify(truth)}`);
            seen.forgotten ||= index.count(alike, replica, tick - 1).held.length > held.length;
          }
          seen.doubleVote ||=
            groupBy(votes, (vote) => `${vote.from} ${index.ballotOf(vote, ["view", "seq"])}`).size < votes.length;
          seen.ignored ||= votes.some((vote) => index.isSecond(vote, 0));
          seen.decision ||= [...running.values()].some(({ executed }) => executed > 0);
        }
        expect(seen).to.deep.equal({ forgotten: true, doubleVote: true, ignored: counts === "first", decision: counts !== null });
      });
    }
});
