import { ascending, groupBy, isObject, keptField, listed, truthy, viewName } from "@bft/core";
import { NIL } from "../recording/reading.ts";
import { announcementsIn } from "./announcements.ts";
import { isDown } from "./incidents.ts";
import type { CellInspection } from "./picture.ts";
import type { StateAfterStep } from "./record.ts";
import type { BoardMessage, BoardRun } from "./run.ts";

/** What a replica remembers after the step `tick`, and what it waits for. */
export function standingOf(run: BoardRun, replica: number, tick: number): Omit<CellInspection, "title" | "lies"> {
  const { recording, batches, protocol, seq } = run;
  const state = recording.stateAt(replica, tick);
  const nothing = { position: null, memory: [], waits: [], timers: [], canAct: false };
  if (run.liars.includes(replica)) return { ...nothing, standing: "It lies, so what it remembers doesn't bind it." };
  if (state === undefined || isDown(run, replica, tick)) return { ...nothing, standing: "It is down." };
  const execution = run.executions.findLast((each) => each.replica === replica && each.tick <= tick);
  const name = execution && batches.nameOf(execution.digest);
  const isPast = state.executed >= seq;
  const ifPast = name === undefined ? "has got the state after" : `has executed ${name} at`;
  const ifOpen = name === undefined ? "has executed nothing at" : `has forgotten that it executed ${name} at`;
  const shown = Object.entries(state.memory).filter(([field, value]) => isShown(run, field, value));
  const slots = [...state.slots].flatMap(([number, fields]) =>
    number < seq || isUnused(fields)
      ? []
      : Object.entries(fields).map(([name, value]) => [`${name} at ${number}`, value] as const),
  );
  const view = `${protocol.words.view} ${viewName(state.view)}`;
  return {
    position: { view, isPast, executed: isPast && execution ? batches.indexOf(execution.digest) : null },
    standing: `It is in ${view}, and ${isPast ? ifPast : ifOpen} ${protocol.words.seq} ${seq}.`,
    memory: [...shown, ...slots].map(([name, value]) => [name, batches.textOf(value)]),
    waits: isPast ? [] : waitsOf(run, replica, { ...state, tick }),
    timers: state.timers.length > 0 ? state.timers : nextTimersOf(run, replica, state),
    canAct: tick <= run.healed,
  };
}

/** Of the fields that `bft` keeps for a file, whose names have a space, only certificates tell anything. */
function isShown({ protocol }: BoardRun, field: string, value: unknown): boolean {
  if (protocol.plain?.module.addedKinds === undefined || !field.includes(" ")) return true;
  const isPool = Object.keys(protocol.plain.certificates).some((name) => keptField(name) === field);
  return isPool && Array.isArray(value) && value.length > 0;
}

function isUnused(fields: unknown): boolean {
  return isObject(fields) && Object.values(fields).every((value) => value === null || value === -1);
}

/**
 * What it lacks from the leader of its view, and each certificate for which it has some votes but too few.
 * This follows from the table of messages, so it misses what the rules count by themselves.
 */
function waitsOf(run: BoardRun, replica: number, { view, leader, tick }: StateAfterStep): readonly string[] {
  const { protocol, plan, index } = run;
  const has = ({ letter }: BoardMessage) => (letter.from === replica ? letter.tick <= tick : index.holds(letter, replica, tick));
  const had = run.shown.filter((each) => each.row >= view && has(each));
  const proposal = protocol.plain?.module.phases?.[0];
  const hasProposal = had.some(({ saying, letter }) => saying.phase === 0 || (saying.phase !== null && letter.from === replica));
  const isLed = leader !== null && leader !== replica;
  const kinds = Object.values(protocol.plain?.certificates ?? {}).map(({ of }) => of);
  const hasBegun = had.some(({ letter, saying, row }) => row === view && letter.from === leader && !kinds.includes(saying.kind));
  const paths = protocol.plain?.module.paths ?? [];
  const deciding = paths.flatMap(({ certificates, ancestor, when }) =>
    certificates.length === 1 && ancestor === 0 && when === undefined ? certificates : [],
  );
  const ballots = run.thresholds.flatMap((rule) => {
    const { name, needs } = rule;
    const keyOf = (vote: BoardMessage) => index.ballotOf(vote.letter, rule.same).join();
    // What only begins a view no longer matters once its leader has spoken.
    const isOver = ({ saying, row }: BoardMessage) =>
      hasBegun && saying.phase === null && row === view && isOpening(run, row, rule.of);
    const votes = had.filter((each) => each.saying.kind === rule.of && index.holds(each.letter, replica, tick) && !isOver(each));
    return [...groupBy(votes, keyOf).values()].flatMap((alike) => {
      const letters = alike.map(({ letter }) => letter);
      const { voters, stake } = index.count(letters, replica, tick);
      const { digest } = alike[0].saying;
      const subject = digest === null ? rule.of : `${rule.of} for ${run.batches.nameOf(digest)}`;
      const amount = `${plan.stakes === undefined ? "" : "stake "}${needs}${rule.countsProposal ? " besides the proposal" : ""}`;
      const isNamed = paths.length > 0 || kinds.filter((kind) => kind === rule.of).length > 1;
      const decides = digest !== NIL && deciding.includes(name);
      const size = isNamed ? `${amount} for "${name}"${decides ? " (which decides)" : ""}` : amount;
      const about = `${subject} in ${protocol.words.view} ${viewName(alike[0].row)}`;
      const heard = `${voters.length > 1 ? "replicas" : "replica"} ${listed(ascending(voters))}`;
      return stake >= needs ? [] : { about, size, heard, needs };
    });
  });
  // The same votes can count for several certificates.
  const waits = [...groupBy(ballots, ({ about, heard }) => `${about} ${heard}`).values()].map((all) => {
    const [{ about, heard }] = all;
    const sizes = all.toSorted((a, b) => a.needs - b.needs).map(({ size }) => size);
    return `${about}: it needs ${sizes.join(", or ")}, and has heard only ${heard}`;
  });
  const isMissing = (kind: string) => isLed && !had.some(({ saying, row }) => saying.kind === kind && row === view);
  const missing = truthy([...announcementsIn(run, view).filter(isMissing), isLed && !hasProposal && proposal]);
  const fromLeader = missing.map((kind) => `${kind} from ${run.leaderWord} ${leader}`);
  return [...fromLeader, ...waits];
}

/** Whether such messages came before the first proposal or vote of their view. */
function isOpening({ shown }: BoardRun, view: number, kind: string): boolean {
  const first = shown.find(({ row, saying }) => row === view && (saying.kind === kind || saying.phase !== null));
  return first?.saying.kind === kind;
}

/** A replica can start its timers a while after the last message, for example when a client asks it. */
function nextTimersOf(
  { recording, healed }: BoardRun,
  replica: number,
  { tick, view, executed }: StateAfterStep,
): readonly string[] {
  const later = recording.statesOf(replica).filter((each) => each.tick > tick && each.tick <= healed);
  return later.find((each) => each.view === view && each.executed === executed && each.timers.length > 0)?.timers ?? [];
}
