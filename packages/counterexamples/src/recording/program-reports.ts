import { distinct, type Effect, groupBy, type Signed } from "@bft/core";
import { blocksIn, type Said, type SimProtocol } from "@bft/sim";
import type { ProgramRun } from "@bft/sim/program";
import type { Letter, MessageFields, RecordedExecution, RecordedReaction, ReportedMessage } from "./notes.ts";
import { NIL, type Saying, UNKNOWN } from "./reading.ts";

// Programs in other languages send bytes that a report can't read. It uses what they report about themselves.

/** Collects the reports of the programs in one run. */
export class ProgramReports {
  /** Each has its height as `seq`, and its value as `digest`. */
  readonly decisions: RecordedExecution[] = [];
  /** The votes for blocks, also those that a replica sends only to itself. */
  readonly votes: Readonly<{ from: number; block: string; tick: number }>[] = [];
  /** The steps that report another value than the previous vote of that phase. */
  readonly doubleVotes: Readonly<{ from: number; tick: number }>[] = [];
  /** True if the programs count heights and rounds themselves. */
  hasRounds = false;
  readonly #ballots = new Map<string, string>();
  readonly #locks = new Map<number, MessageFields>();

  /** Call this for each step. True if the step has changed the lock. */
  note(process: number, isStart: boolean, effects: readonly Effect[]): boolean {
    this.hasRounds ||= effects.some(({ kind }) => kind === "round-entered" || kind === "decided");
    const locked = effects.findLast((each) => each.kind === "locked");
    if (isStart || locked?.value === null) this.#locks.delete(process);
    if (locked?.value) this.#locks.set(process, { lock: { digest: locked.value, view: locked.round, seq: locked.height } });
    return locked !== undefined;
  }

  memoryOf(process: number): MessageFields | undefined {
    return this.#locks.get(process);
  }

  noteDecisions(reaction: RecordedReaction, effects: readonly Effect[]): void {
    const { replica, tick, at } = reaction;
    for (const [index, effect] of effects.entries()) {
      if (effect.kind !== "decided") continue;
      const later = effects.slice(index + 1);
      const next = later.findIndex(({ kind }) => kind === "decided");
      const requests = later
        .slice(0, next < 0 ? undefined : next)
        .flatMap((each) => (each.kind === "executed" ? each.requests : []));
      this.decisions.push({ replica, tick, at, reaction, seq: effect.height, digest: effect.value, requests });
    }
  }

  noteDoubleVotes({ replica, tick }: RecordedReaction, effects: readonly Effect[]): void {
    for (const { height, round, phase, value } of effects.filter((each) => each.kind === "voted")) {
      const ballot = `${replica} ${height} ${round} ${phase}`;
      if ((this.#ballots.get(ballot) ?? value) !== value) this.doubleVotes.push({ from: replica, tick });
      this.#ballots.set(ballot, value);
    }
  }

  noteVote({ message, signer }: Signed, tick: number): void {
    const { vote, parent } = blocksIn((message as Said).body);
    if (vote !== undefined && parent === undefined) this.votes.push({ from: signer.id, block: vote, tick });
  }

  /** For a message of the latest step. Undefined for requests and replies. */
  about(run: ProgramRun, signed: Signed, id: string): ReportedMessage | undefined {
    const place = run.placeOf(signed);
    if (place === undefined) return undefined;
    // Programs that were written for the course have their own names for heights and rounds.
    const topic = this.hasRounds ? place : run.journal.topicOf(signed);
    const { type, round } = topic;
    return {
      type,
      round,
      height: topic.height || place.height,
      value: run.valueIn(signed) ?? null,
      lie: run.lieIn(id),
      invention: run.inventionIn(signed),
      blocks: blocksIn((signed.message as Said).body),
    };
  }
}

/** A chained program labels all messages with one height, although it names parents or decides several heights. */
export function isChainedProgram(letters: readonly Letter[], decisions: readonly RecordedExecution[]): boolean {
  const truths = letters.flatMap(({ program, isHonest }) => (isHonest ? (program ?? []) : []));
  if (distinct(truths.map(({ height }) => height)).length !== 1) return false;
  return truths.some(({ blocks }) => blocks.parent !== undefined) || distinct(decisions.map(({ seq }) => seq)).length > 1;
}

/** Returns a reader for the messages of programs, in a report about the height `seq`. */
export function sayingsOf(
  protocol: SimProtocol,
  letters: readonly Letter[],
  seq: number,
): (reported: ReportedMessage, from: number) => Saying {
  const all = letters.flatMap(({ program }) => program ?? []);
  const phases = all.length === 0 ? [] : (protocol.program?.phases() ?? []);
  const withValues = distinct(all.flatMap(({ type, value }) => (value === null ? [] : type)));
  // In a chain, messages can be about views alone.
  const hasHeights = all.some(({ height }) => height !== all[0]?.height);
  const openings = letters.filter(({ program }) => program?.type === phases[0] && program?.lie === undefined);
  const byRound = groupBy(openings, ({ program }) => `${program?.height} ${program?.round}`);
  // In some protocols, the first phase is a vote, and that of the leader is the proposal.
  const opensWithVote = [...byRound.values()].some((some) => distinct(some.map(({ from }) => from)).length > 2);
  return ({ type: kind, height, round, value, lie }, from) => {
    const place = phases.indexOf(kind);
    const isLeader = byRound.get(`${height} ${round}`)?.[0].from === from;
    const index = place + Number(opensWithVote && (place > 0 || (place === 0 && !isLeader)));
    const isVote = index > 0 && withValues.includes(kind);
    const phase = index === 0 ? 0 : isVote ? Math.min(2, index) : null;
    const named = value ?? (isVote ? (lie === undefined ? NIL : UNKNOWN) : null);
    return { kind, phase, view: round, seq: hasHeights ? height : seq, digest: index < 0 ? null : named, details: {} };
  };
}
