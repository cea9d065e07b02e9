import { distinct, groupBy, range, type TraceEvent, viewName } from "@bft/core";
import { wordsOf } from "@bft/core/protocols";
import { lyingReplicas, type Plan } from "@bft/sim";
import { operationsName } from "../../../observe/src/account/words.ts";
import type { Counterexample } from "../../src/index.ts";
import { type Decoded, orderClaimsIn, roundClaimsIn } from "./order-claims.ts";

// Reads the sentences of a report back, and holds them against the plain list of events. It shares no code with the
// report, which is made from the replicas' steps and the bytes of their messages.

const IDS = "\\d+(?:(?:, | and )\\d+)*";
const idsIn = (text = "") => (text.match(/\d+/g) ?? []).map(Number);

interface Sent {
  readonly id: string;
  readonly from: number;
  readonly to: readonly number[];
  readonly kind: string;
  readonly view: string | null;
  readonly seq: number | null;
  readonly digest: string | null;
}

type Named = Readonly<{ digest: string; operations: readonly string[]; count?: number }>;

function sentIn(plan: Plan, events: readonly TraceEvent[]): readonly Sent[] {
  const words = wordsOf(plan.protocol);
  return events.flatMap((event): Sent[] => {
    if (event.kind !== "sent") return [];
    const { id, replica: from, to, statement } = event;
    const { view, newView, ofView, message, values, ...rest } = statement as unknown as Record<string, never>;
    const { seq = null, digest = null } = values?.[0] ?? rest;
    const number = view ?? newView ?? ofView;
    const kind = message ?? words.messages[statement.kind] ?? statement.kind;
    return [{ id, from, to, kind, view: number === undefined ? null : viewName(number), seq, digest }];
  });
}

const COUNTS = ["none", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"];
const countIn = (text = "") => (COUNTS.includes(text) ? COUNTS.indexOf(text) : Number(text));

/** Notes whether each match of the pattern in a sentence holds. */
type Each = (pattern: string, holds: (...parts: string[]) => boolean) => void;

interface Run {
  readonly plan: Plan;
  readonly events: readonly TraceEvent[];
  readonly sent: readonly Sent[];
  readonly decoded: readonly Decoded[];
  hasGot(replica: number, message: Sent): boolean;
  isNamed(digest: string | null, name?: string): boolean;
}

/** The sentences about what replicas wait for, and who could send it. */
function checkDeadEnd({ plan, sent, decoded, hasGot, isNamed }: Run, text: string, each: Each): void {
  const alike = (kind: string, view?: string) => sent.filter((one) => one.kind === kind && (view ?? one.view) === one.view);
  each(`^The votes are split: (${IDS}) have all sent (\\S+?)(?: in \\w+ (\\d+))?, and no certificate`, (ids, kind, view) => {
    const blockOf = ({ id, digest }: Sent) => decoded.find((one) => one.id === id)?.fields["id"] ?? digest;
    const sides = [...groupBy(alike(kind, view), blockOf).values()];
    const areFew = sides.every((side) => distinct(side.map(({ from }) => from)).length < plan.replicas - plan.faults);
    return sides.length > 1 && areFew && idsIn(ids).every((id) => alike(kind, view).some(({ from }) => from === id));
  });
  const subject = `^(?:Replica|Each of) (${IDS}) (?:also )?waits for (?!the batch)([a-z-]+)(?: for (?:("[^"]*")|nil|a no-op))?(?: in \\w+ (\\d+))?`;
  const [, who, kind, wanted, view] = new RegExp(subject).exec(text) ?? [];
  if (kind === undefined) return;
  const [waiters, all] = [idsIn(who), alike(kind, view)];
  const isForNil = text.includes(`waits for ${kind} for nil`);
  const of = (id: number) => all.filter(({ from }) => from === id);
  each(`(\\w+) of (\\w+)(?: for ("[^"]*"))?(?:, | \\()(?:from (${IDS})|its own)`, (has, needs, name = wanted as string, ids) =>
    waiters.every((waiter) => {
      const got = all.filter(
        (one) => hasGot(waiter, one) && (name === undefined && isForNil ? one.digest === null : isNamed(one.digest, name)),
      );
      const senders = distinct(got.map(({ from }) => from)).sort();
      return (
        `${senders}` === `${ids === undefined ? waiter : idsIn(ids)}` &&
        senders.length === countIn(has) &&
        countIn(has) < countIn(needs)
      );
    }),
  );
  each(` from [a-z ]+ (\\d+)[;.]`, (leader) => waiters.every((waiter) => !of(Number(leader)).some((one) => hasGot(waiter, one))));
  each(`; (${IDS}) ha(?:s|ve) (?:sent none|gone on to)`, (ids) => idsIn(ids).every((id) => of(id).length === 0));
  each(`; (${IDS}) ha(?:s|ve) sent one for ("[^"]*") instead`, (ids, name) =>
    idsIn(ids).every((id) => of(id).length > 0 && of(id).every(({ digest }) => isNamed(digest, name) && name !== wanted)),
  );
  each(`; (${IDS}) ha(?:s|ve) sent one, (?:which was lost|but only to)`, (ids) =>
    idsIn(ids).every((id) => of(id).length > 0 && of(id).every((one) => waiters.every((waiter) => !hasGot(waiter, one)))),
  );
}

/** The sentences about the way into a loop, the adversary's moves, and the number of turns. */
function checkLoop({ plan, events, sent, hasGot, isNamed }: Run, headline: string, each: Each): void {
  const healed = events.findLastIndex(({ kind }) => kind === "healed");
  const [before, after] = [sentIn(plan, events.slice(0, healed)), sentIn(plan, events.slice(healed))];
  const highestIn = (some: readonly Sent[]) =>
    Math.max(0, ...some.filter(({ from }) => plan.heal.core.includes(from)).map(({ view }) => Number(view)));
  const firings = (id: string, timer: string) =>
    events.slice(healed).filter((one) => one.kind === "timer-fired" && one.replica === Number(id) && one.timer === timer).length;
  each(`faults end in \\w+ (\\d+)\\.`, (view) => highestIn(before) === Number(view));
  each(
    `(?:liar \\d+ sends|, and) ([a-z-]+)(?: of \\w+ (\\d+))?(?: for ("[^"]*"))? to (${IDS})(?=\\.|, and)`,
    (kind, view, name, ids) => {
      const lies = after.filter((one) => !plan.heal.core.includes(one.from) && one.kind === kind && isNamed(one.digest, name));
      return idsIn(ids).every((id) => lies.some((one) => (view ?? one.view) === one.view && hasGot(id, one)));
    },
  );
  each(`^Just after (\\d+)'s timer "([^"]*)" fires`, (id, timer) => firings(id, timer) > 0);
  each(`^When (\\d+) sends ([a-z-]+),`, (id, kind) => after.some((one) => one.from === Number(id) && one.kind === kind));
  each(`^Every ([a-z-]+) from (\\d+) to (\\d+) takes (\\d+) ms`, (kind, from, to, ms) => {
    const timeOf = (id: string, what: string) =>
      events.find(
        (one) =>
          one.kind === what &&
          "id" in one &&
          one.id === id &&
          (what === "sent" || ("replica" in one && one.replica === Number(to))),
      )?.at;
    const tookMs = ({ id }: Sent) => Math.round((timeOf(id, "took") ?? 0) - (timeOf(id, "sent") ?? 0));
    return after.some((one) => one.kind === kind && one.from === Number(from) && tookMs(one) === Number(ms));
  });
  each(`^The ([a-z-]+) .*from liar (\\d+) restarts the timer "[^"]*" of (${IDS})`, (kind, liar, ids) =>
    idsIn(ids).every((id) => after.some((one) => one.kind === kind && one.from === Number(liar) && hasGot(id, one))),
  );
  each(`(\\w+) such turns, and the timer "([^"]*)" of (\\d+) fires in none of them`, (turns, timer, id) => {
    // It can fire on the way in. Each turn after that restarts it with a message.
    const own = events.slice(healed).filter(({ replica }) => replica === Number(id));
    const since = own.slice(own.findLastIndex((one) => one.kind === "timer-fired" && one.timer === timer) + 1);
    const lies = new Set(after.filter(({ from }) => !plan.heal.core.includes(from)).map((one) => one.id));
    return firings(id, timer) === 0 || since.filter((one) => one.kind === "took" && lies.has(one.id)).length >= countIn(turns);
  });
  each(`^The run has (\\w+) such turns in a row`, (turns) => {
    const views = countIn(/a loop of (\w+)/.exec(headline)?.[1]);
    const executed = events.findLastIndex(({ kind }) => kind === "executed");
    const begun = executed > healed ? highestIn(sentIn(plan, events.slice(0, executed))) : 0;
    return highestIn(sent) >= begun + countIn(turns) * views;
  });
}

/**
 * Returns each sentence part that it has checked, with the result.
 * @param unnamed the batches of scripted liars, for which a trace has no names
 */
export function claimsIn(
  report: Counterexample,
  plan: Plan,
  events: readonly TraceEvent[],
  unnamed: readonly Named[] = [],
  decoded: readonly Decoded[] = [],
): readonly (readonly [string, boolean])[] {
  // A trace has digests only for the messages of `phases`.
  const digests = new Map(decoded.map(({ id, fields: { digest } }) => [id, typeof digest === "string" ? digest : null]));
  const sent = sentIn(plan, events).map((one) => ({ ...one, digest: one.digest ?? digests.get(one.id) ?? null }));
  const executedBatches = events.flatMap((each): Named[] =>
    each.kind === "executed" && each.requests.length > 0
      ? [{ digest: each.digest, operations: each.requests.flatMap(({ operations }) => operations) }]
      : [],
  );
  const arrivals = groupBy(
    events.flatMap((each) => (each.kind === "took" || each.kind === "dropped" ? each : [])),
    ({ id }) => id,
  );
  const hasGot = (replica: number, { id, from }: Sent) =>
    from === replica || (arrivals.get(id) ?? []).some((each) => each.replica === replica);
  const names = new Map(
    [...executedBatches, ...unnamed, ...events.flatMap((each) => (each.kind === "sent" ? (each.batches ?? []) : []))].map(
      ({ digest, operations, count }) => [digest, operationsName(operations, count ?? operations.length)],
    ),
  );
  const isNamed = (digest: string | null, name?: string) => name === undefined || names.get(digest ?? "") === name;
  const run = { plan, events, sent, decoded, hasGot, isNamed };
  const proposal = wordsOf(plan.protocol).phases[0]?.name;
  const liars = lyingReplicas(plan);
  const seq = Number(/ (\d+): \d+ replicas/.exec(report.scenes[0]?.beats[0]?.text ?? "")?.[1]);
  const claims: (readonly [string, boolean])[] = [];
  for (const { label, beats } of report.scenes)
    for (const { text } of beats) {
      const each: Each = (pattern, holds) => {
        for (const [whole, ...parts] of text.matchAll(new RegExp(pattern, "g")))
          claims.push([`${label}: ${whole}`, holds(...parts)]);
      };
      if (label === "stuck") checkDeadEnd(run, text, each);
      if (label === "stuck" && report.loopRows.length > 0) checkLoop(run, report.headline, each);
      each(`^Replica (\\d+) executes ("[^"]*"(?=[,.]))?`, (id, name) =>
        events.some(
          (one) => one.kind === "executed" && one.replica === Number(id) && one.seq === seq && isNamed(one.digest, name),
        ),
      );
      each(`^Replicas? (${IDS}) stops?\\.`, (ids) =>
        idsIn(ids).every((id) => events.some((one) => one.kind === "crashed" && one.replica === id)),
      );
      each(`^The ([\\w-]+)[^.]*? from (${IDS})(?:, with its [^,]*,)? reaches (${IDS}) without effect`, (kind, senders, ids) =>
        idsIn(senders).every((from) =>
          idsIn(ids).every((id) => sent.some((one) => one.from === from && one.kind === kind && hasGot(id, one))),
        ),
      );
      each(`^Replica (\\d+)'s timer "([^"]*)".* before it has got ([\\w-]+) [^.]*?from (\\d+)`, (id, timer, kind, from) => {
        const own = events.filter((one) => "replica" in one && one.replica === Number(id));
        const isFiring = (one: TraceEvent) => one.kind === "timer-fired" && one.timer === timer;
        const arrivalOf = (message: Sent) => own.findIndex((one) => one.kind === "took" && one.id === message.id);
        const isLate = (message: Sent) => arrivalOf(message) < 0 || arrivalOf(message) > own.findIndex(isFiring);
        return own.some(isFiring) && sent.some((one) => one.from === Number(from) && one.kind === kind && isLate(one));
      });
      each(`^Liars? (${IDS})`, (ids) => idsIn(ids).every((id) => liars.includes(id)));
      each(`^Liar (\\d+) also sends ([\\w-]+)[^,]*? to (${IDS})(?=\\.$|, and)`, (liar, kind, ids) =>
        idsIn(ids).every((id) => sent.some((one) => one.from === Number(liar) && one.kind === kind && hasGot(id, one))),
      );
      // The hidden vote is no message of the trace, but its carrier is.
      each(`^Liar (\\d+) signs .*; it reaches (${IDS}) only inside a certificate in its ([\\w-]+)`, (liar, ids, kind) =>
        idsIn(ids).some((id) => sent.some((one) => one.from === Number(liar) && one.kind === kind && hasGot(id, one))),
      );
      each(`^In \\w+ (\\S+), [a-z ]+ (\\d+) sends (\\S+) for ("[^"]*")?`, (view, id, kind, name) =>
        sent.some((one) => one.from === Number(id) && one.view === view && one.kind === kind && isNamed(one.digest, name)),
      );
      // The sentences about one turn of the leaders in a stall.
      each(
        `^\\w+ (\\d+): [a-z ]+ (\\d+) proposes (?!nothing)("[^"]*")?[^;]*; (${IDS}) sends? ([a-z-]+)(?:[^;]*, but not (${IDS}))?`,
        (view, leader, name, voters, kind, others) => {
          const from = (id: number) => sent.filter((one) => one.from === id && one.view === view && isNamed(one.digest, name));
          const hasDigest = from(Number(leader)).some((one) => one.kind === proposal && digests.get(one.id));
          const isNil = (one: Sent) => hasDigest && digests.get(one.id) === null;
          const votes = (id: number) => from(id).some((one) => one.kind === kind && !isNil(one));
          return (
            from(Number(leader)).some((one) => one.kind === proposal) && idsIn(voters).every(votes) && !idsIn(others).some(votes)
          );
        },
      );
      each(
        `^(?:\\w+ (\\d+): )?[A-Za-z ]+ (\\d+) (?:gets a quorum of \\S+ but )?proposes nothing`,
        (view = label.split(" ")[1] ?? "") => sent.every((one) => one.kind !== proposal || one.view !== view),
      );
      each(`^\\w+ (\\d+): \\w+ (\\d+) is (?:silent|down)`, (view, id) =>
        sent.every((one) => one.from !== Number(id) || one.view !== view || one.to.length === 0),
      );
      const [, view] = /^\w+ ([\d:]+)$/.exec(label) ?? [];
      const opening = `^(?:All|(?:Lying )?\\w+ (${IDS})) sends? ([a-z-]+(?: vote)?)(?: for ("[^"]*")(?! then| and| twice))?`;
      const [, , kind, name] = new RegExp(opening).exec(text) ?? [];
      if (view === undefined || kind === undefined) continue;
      const isOurs = (one: Sent) => name === undefined || text.includes(`${name} at `) || (one.seq ?? seq) === seq;
      const all = sent.filter((one) => one.view === view && one.kind === kind && isNamed(one.digest, name) && isOurs(one));
      if (all.length === 0 && sent.some((one) => one.kind === kind && one.view === null)) continue;
      const countAt = (id: number) => distinct(all.filter((one) => hasGot(id, one)).map(({ from }) => from)).length;
      each(opening, (ids) =>
        (ids === undefined ? range(report.replicas) : idsIn(ids)).every((id) => all.some(({ from }) => from === id)),
      );
      // In PBFT, the proposal counts as a prepare.
      const least = kind === "prepare" ? 2 * plan.faults : 2 * plan.faults + 1;
      each(`(${IDS}) gets? a quorum`, (ids) =>
        idsIn(ids).every((id) => countAt(id) >= Math.min(least, report.replicas - plan.faults)),
      );
      each(`(${IDS}) gets? all `, (ids) => idsIn(ids).every((id) => countAt(id) === report.replicas));
      // Traces don't show which of the arrivals came in time.
      if (text.includes("in time") || name === undefined) continue;
      each(`doesn't reach (${IDS})`, (ids) => idsIn(ids).every((id) => countAt(id) === 0));
      each(`(${IDS}) (?:gets? no quorum|don't|doesn't(?! reach))`, (ids) =>
        idsIn(ids).every((id) => countAt(id) < 2 * plan.faults + 1),
      );
    }
  const { columns, rows, legend } = report.grid;
  const phases = wordsOf(plan.protocol).phases.map(({ name }) => name);
  const isLetter = (digest: string | null, letter = "") =>
    legend.includes(`${letter} = ${names.get(digest ?? "") ?? digest?.slice(0, 8)}`);
  for (const { label, view, cells } of rows)
    for (const [column, cell] of (cells ?? []).entries())
      for (const { text } of cell) {
        const [replica = 0] = columns[column]?.replicas ?? [];
        const inView = sent.filter((one) => view !== null && one.view === viewName(view));
        const [, verb, letter] = /^(proposes|votes|commits) (\w|[\da-f]{4})(?: |$)/.exec(text) ?? [];
        const kind = phases[["proposes", "votes", "commits"].indexOf(verb ?? "")];
        const [, heard] = /^hears (?:\S+ from )?([\d,]+)$/.exec(text) ?? [];
        const [, executed] = /^EXECUTES (\w|[\da-f]{4})$/.exec(text) ?? [];
        const claim = (holds: boolean) => claims.push([`${label}, ${replica}: ${text}`, holds]);
        // Traces have no name for the empty batch, and don't show a vote that a replica only tells itself.
        const isNameless = legend.some((each) => each.startsWith(`${letter ?? executed} = a `));
        const own = inView.filter((one) => one.from === replica && one.kind === kind);
        if (own.length > 0 && !isNameless) claim(own.some((one) => isLetter(one.digest, letter)));
        if (heard !== undefined)
          claim(idsIn(heard).every((id) => id === replica || inView.some((one) => one.from === id && hasGot(replica, one))));
        if (executed !== undefined && !isNameless)
          claim(
            events.some(
              (one) => one.kind === "executed" && one.replica === replica && one.seq === seq && isLetter(one.digest, executed),
            ),
          );
      }
  const nameOf = (digest: unknown) => names.get(String(digest));
  return [...claims, ...orderClaimsIn(report, plan, events, decoded), ...roundClaimsIn(report, plan, decoded, nameOf)];
}
