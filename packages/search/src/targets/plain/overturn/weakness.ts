import { getOrCreate, sum } from "@bft/core";
import type { Score } from "../../../driver/archive.ts";
import type { Tuning } from "../../../tuning/table.ts";
import { ballotOf, countOf } from "../ballots.ts";
import type { Snapshot } from "../cluster.ts";
import { cellOf } from "../features.ts";
import { Overheard } from "../overheard.ts";
import { leftoversIn, scoreOf } from "../score.ts";
import { Stances } from "./stance.ts";

/**
 * How easily a lone decision might be overturned. Decisions are told apart by how many correct replicas have sent each
 * kind of message in the deciding view, and by the other certificates that liars can form.
 * So a rare one, such as a decision whose voters have also timed out, gets as
 * many tries as all usual ones together.
 */
export function weaknessOf(snapshot: Snapshot, { score, overturn }: Tuning): Score {
  const { roles, nodes, log, decision, history } = snapshot;
  const stances = new Stances(roles.setting, nodes[decision?.to ?? 0]?.executed ?? []);
  const said = log.filter(
    ({ author, envelope }) => roles.correct.includes(author) && envelope.cause !== decision && envelope.cause !== null,
  );
  const lastVote = said.findLast(
    ({ envelope, author }) =>
      author !== decision?.to && stances.of(envelope) === "for" && ballotOf(roles.setting, envelope) !== null,
  );
  const deciding = lastVote?.envelope.view ?? 0;
  const senders = new Map<string, Set<number>>();
  for (const { envelope } of said) {
    const { view, seq, message, from } = envelope;
    if (view < deciding || (typeof seq === "number" && seq > 0 && seq < stances.seq)) continue;
    getOrCreate(senders, `${stances.of(envelope)} ${message.kind}`, () => new Set()).add(from);
  }
  const dissent = sum([...senders], ([topic, { size }]) => (topic.startsWith("for ") ? -size : size)) / roles.correct.length;
  const turnout = [...senders].map(([topic, { size }]) => `${topic} ${size}`).sort();
  const overheard = new Overheard(log, roles.correct);
  const weapons = roles.setting.tallies.filter((tally) =>
    overheard.formable(tally, roles.liars).some((vote) => stances.of(vote) !== "for"),
  );
  const weight = scoreOf(snapshot, countOf(snapshot), score).weight ** overturn.forkScore;
  return {
    name: `${Math.round(2 * Math.log2(weight))} ${leftoversIn(snapshot)} ${turnout} ${weapons.map(({ name }) => name)}`,
    weight: weight * overturn.dissent ** (dissent + weapons.length),
    depth: history?.depth ?? 0,
    cell: cellOf(snapshot),
  };
}
