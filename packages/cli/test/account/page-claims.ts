// These claims read the page's captions and cards at each step, and compare them with what the simulator knows.

import { fail } from "node:assert";
import { ascending, type TraceEvent, truthy, without } from "@bft/core";
import { protocolNamed, wordsOf } from "@bft/core/protocols";
import type { Playback } from "../../../play/src/playback.ts";
import { type Moment, momentOf } from "../../../play/src/run/moment.ts";
import { NOW, type Present } from "../../../play/src/run/present.ts";
import { HOP_MS, latest, type Run } from "../../../play/src/run/run.ts";
import { captionAt, turningPoints } from "../../../play/src/text/caption.ts";
import { entriesOf, isCrossedOut, noteOf, shownEntries } from "../../../play/src/text/card.ts";
import { falseSentences } from "./claims.ts";
import { EPISODE_ROWS } from "./episode-claims.ts";
import { areLinksTrue, isReason } from "./history-claims.ts";
import type { Lecture } from "./lecture.ts";
import { withViewNumbers } from "./lecture-claims.ts";
import { livePageOf, recordingOf } from "./page.ts";
import { headlineOf } from "./screens.ts";
import { answerIn, type Of, Truth } from "./truth.ts";
import { idsIn, matches, pattern } from "./words.ts";

type Claim = readonly [pattern: string, holds: (truth: Truth, ...groups: string[]) => boolean];

const every = (ids: string, holds: (id: number) => boolean) => idsIn(ids).every(holds);
const has = (truth: Truth, kind: TraceEvent["kind"], ids: string) =>
  every(ids, (id) => truth.all(kind).some((event) => "replica" in event && event.replica === id));
const about = ({ run, events }: Truth, seq: string) => new Truth(run, +seq, events);

function leads(truth: Truth, id: string, view: string): boolean {
  const isFirst = +view === 0 && protocolNamed(truth.run.protocol).leaderOf(0, truth.run.replicas) === +id;
  return isFirst || truth.all("view-entered").some((event) => event.view === +view && event.primary === +id);
}

function answerTo(truth: Truth, operation: string): readonly string[] {
  const asked = truth.all("invoked").filter(({ operations }) => operations[0] === operation);
  const ids = asked.map(({ client, timestamp }) => `${client} ${timestamp}`);
  // A client can submit the same operations again, under another timestamp.
  for (const { client, from, timestamp } of truth.all("fell-back"))
    if (ids.includes(`${client} ${from}`)) ids.push(`${client} ${timestamp}`);
  const isOwn = ({ client, timestamp }: Of<"answered">) => ids.includes(`${client} ${timestamp}`);
  return truth.all("answered").filter(isOwn).map(answerIn);
}

/** The captions that are not a step of the dashboard's replay. */
const CLAIMS: readonly Claim[] = [
  ...EPISODE_ROWS,
  ["Nothing is on its way yet\\.", () => true],
  ["Replica (\\d+) is the \\w+ of \\w+ (\\d+)\\.", leads],
  ["(?:The replicas take turns, so r|R)eplica (\\d+) becomes the \\w+ of \\w+ (\\d+)\\.", leads],
  [
    "IDS asks? for \\w+ (\\d+): (.*)\\.",
    (truth, ids, view, why) =>
      every(ids, (id) => {
        const own = truth.all("view-change-started").filter((each) => each.replica === id && each.view === +view);
        return isReason(new Truth(truth.run, 0, own), why);
      }),
  ],
  [
    "IDS joins? the others in \\w+ (\\d+)\\.",
    (truth, ids, view) =>
      every(ids, (id) => truth.all("view-entered").some((each) => each.replica === id && each.view === +view)),
  ],
  ["IDS (?:go|goes|is|are) down\\.", (truth, ids) => has(truth, "crashed", ids)],
  ["IDS comes? back\\.", (truth, ids) => has(truth, "crashed", ids) && has(truth, "started", ids)],
  ["IDS (?:is|are) set to lie(?:: .*| \\(.*\\))?\\.", (truth, ids) => every(ids, (id) => truth.wasSetToLie(id))],
  [
    "IDS stops? lying\\.",
    (truth, ids) => every(ids, (id) => truth.all("behaves").some((each) => each.replica === id && each.behaviour === null)),
  ],
  ["IDS ha(?:s|ve) no record of earlier votes, .*", (truth, ids) => has(truth, "abstaining", ids)],
  ["IDS votes? again\\.", (truth, ids) => has(truth, "votes-again", ids)],
  ["The links (.*) (?:are (cut|healed)|get a fault: .*)\\.", areLinksTrue],
  [
    "Replica (\\d+) gets proof that replica (\\d+) lied: it signed two conflicting \\S+ messages\\.",
    (truth, id, liar) => truth.all("evidence").some(({ replica, accused }) => replica === +id && accused === +liar),
  ],
  [
    'Client (\\d+) asks for "([^"]*)"\\.',
    (truth, id, operation) =>
      truth.all("invoked").some(({ client, operations }) => client === +id && operations[0] === operation),
  ],
  ['Client \\d+ accepts VALUE as the answer to "([^"]*)"\\.', (truth, value, asked) => answerTo(truth, asked).includes(value)],
  [
    "SEQ (\\d+) is not decided so far\\.",
    (truth, seq) => about(truth, seq).executed.every(({ replica }) => truth.wasSetToLie(replica)),
  ],
  [
    "A fork at SEQ (\\d+): (.*)",
    (truth, seq, text) =>
      new Set(about(truth, seq).executed.map(({ digest, requests }) => digest + JSON.stringify(requests))).size > 1 &&
      matches(text, "IDS executed NAME").every(([ids, name]) => every(ids, (id) => about(truth, seq).hasExecuted(id, name))),
  ],
];

function isTrue(truth: Truth, text: string): boolean {
  return CLAIMS.some(([known, holds]) => {
    const groups = pattern(`^${known}$`).exec(text)?.slice(1);
    return groups !== undefined && holds(truth, ...groups);
  });
}

/** The captions that the reader sees by pressing →, each with its moment. */
function stepped(playback: Playback): readonly Readonly<{ t: number; text: string }>[] {
  const seen = [];
  playback.seek(playback.start);
  for (let last = -1; playback.t > last; playback.step(1)) {
    last = playback.t;
    seen.push({ t: last, text: captionAt(playback.run, last, playback.isAtRest).text });
  }
  return seen;
}

/** A step can tell a moment that has passed. So its sentences must be true at the end of one of the run's periods. */
function falseStep(lecture: Lecture, pasts: readonly (readonly TraceEvent[])[], cue: StepCue, text: string): readonly string[] {
  // The claims about steps know no blocks.
  if (protocolNamed(lecture.protocol).family === "dag") return [];
  const { seq, view, place } = cue.step;
  const words = text.replace(pattern("^SEQ \\d+: "), "");
  let sentences: readonly string[] = [];
  for (const events of pasts) {
    const truth = new Truth(lecture, seq, events);
    const request = truth.executed.flatMap(({ requests }) => requests)[0] ?? null;
    sentences = falseSentences(words, { ...lecture.rules, truth, view, place, request });
    if (sentences.length === 0) break;
  }
  return sentences;
}

type StepCue = Run["cues"][number] & { readonly step: NonNullable<Run["cues"][number]["step"]> };

const FAULTS = ["crashed", "started", "behaves", "link-fault", "abstaining", "votes-again"];

function* falseCaptions(lecture: Lecture, truth: Truth, playback: Playback) {
  const { run } = playback;
  const { events } = truth;
  const steps = stepped(playback);
  const played = turningPoints(run).map((t) => captionAt(run, t, false).text);
  const skipped = without(played, ...steps.map(({ text }) => text));
  if (skipped.length > 0) yield `steps past a sentence: ${skipped}`;
  const ends = events.flatMap(({ kind, at }, index) => (FAULTS.includes(kind) && at > 0 ? index : []));
  const pasts = [events, ...ends.toReversed().map((end) => events.slice(0, end))];
  for (const cue of run.cues.filter(({ key }) => key !== NOW)) {
    const text = withViewNumbers(cue.text);
    if (cue.step !== undefined)
      yield* falseStep(lecture, pasts, { ...cue, step: cue.step }, text).map((each) => `is false: ${each}`);
    else if (!(cue.kind === "start" ? text.split(/(?<=\.) /) : [text]).every((each) => isTrue(truth, each)))
      yield `is false: ${text}`;
  }
  // A late or relayed message is no new event.
  const views = run.cues.flatMap(({ text }) =>
    matches(withViewNumbers(text), "(?:is|becomes) the \\w+ of \\w+ (\\d+)\\.").map(([view]) => +view),
  );
  if (views.some((view, index) => index > 0 && view <= (views[index - 1] ?? 0))) yield `tells a view again: ${views}`;
  for (const { phase, view, sent } of run.messages.filter(({ phase }) => phase === "elect" || phase === "lead")) {
    const begun = run.cues.find(({ key }) => key === `view ${view}`)?.at ?? sent;
    const isOld = run.cues.some(({ at, text }) => / comes? back/.test(text) && at > begun + HOP_MS && at < sent);
    if (isOld) yield `draws an old message as a new view change: ${phase} of view ${view}`;
  }
  yield* steps.flatMap(({ t }) => [...falseCards(lecture, truth, run, t)]);
  yield* falseReads(truth, run);
  const repairs = steps.flatMap(({ t }) =>
    t < playback.end && latest(run.cues, t)?.kind === "repair" ? latest(run.cues, t) : [],
  );
  if (new Set(repairs).size < repairs.length) yield "stays at a repair for several steps";
}

/** A replica that has answered a fast read is not down in the read's picture, or in the captions before it. */
function* falseReads(truth: Truth, run: Run) {
  for (const [index, { key, at, text }] of run.cues.entries()) {
    const [[client, timestamp] = []] = matches(key, "^episode read (\\d+) (\\d+)");
    const replies = truth.all("replied").filter((each) => `${each.client} ${each.timestamp}` === `${client} ${timestamp}`);
    for (const { replica, at: repliedAt } of replies) {
      if (truth.all("crashed").some((crash) => crash.replica === replica && crash.at <= repliedAt)) continue;
      const gone = run.cues.slice(0, index).flatMap((cue) => matches(cue.text, "IDS go(?:es)? down"));
      if (gone.some(([ids]) => idsIn(ids).includes(replica)) || !run.stateAt(replica, at).up)
        yield `has replica ${replica} down before it answers: ${text}`;
    }
  }
}

/** Under the caption of a fast read, the picture has the replies to that read, and no votes of another request. */
function* falseReadPicture(truth: Truth, { run, t, read, focus }: Moment) {
  const { text } = captionAt(run, t, false);
  const isOfRead = text.startsWith("Fast read ");
  if (isOfRead !== (read !== null) || (isOfRead && focus !== null)) yield `has the picture of another request: ${text}`;
  const fast = truth.all("replied").filter(({ ordered }) => !ordered);
  for (const [id, value] of read?.replies.entries() ?? [])
    if (value !== null && !fast.some((reply) => reply.replica === id && answerIn(reply) === value))
      yield `has a false reply of replica ${id}: ${text}`;
}

/** Each entry was executed, and the marks follow the captions so far. */
function* falseCards({ ids, protocol }: Lecture, truth: Truth, run: Run, t: number) {
  const now = momentOf(run, t);
  yield* falseReadPicture(truth, now);
  if (latest(run.cues, t)?.key === NOW) return;
  const told = run.cues.filter(({ at, step }) => at <= t && step === undefined).map(({ text }) => text);
  const [[primary] = []] = told.flatMap((text) => matches(text, "eplica (\\d+) (?:is|becomes) the ")).slice(-1);
  for (const id of ids) {
    const note = noteOf(now, id).text;
    if (note === "crashed" && !truth.hasCrashed(id)) yield `calls replica ${id} crashed`;
    if (/^lies|lying$/.test(note) && !truth.wasSetToLie(id)) yield `calls replica ${id} a liar`;
    // The captions of one row follow each other, while the cards already show the whole row.
    const isAhead = run.cues.some(({ kind, at }) => kind === "view" && at > t && at - t < HOP_MS);
    if (note === wordsOf(protocol).primary && primary !== undefined && +primary !== id && !isAhead)
      yield `calls replica ${id} the ${note}, after "${told.at(-1)}"`;
    const seqs = shownEntries(now, id, 3).map(({ seq }) => seq);
    if (seqs.join() !== ascending(seqs).join()) yield `has the log of replica ${id} out of order: ${seqs}`;
    for (const entry of entriesOf(now, id)) {
      const isIt = (each: Of<"executed">) => each.replica === id && each.seq === entry.seq && each.digest === entry.digest;
      if (!truth.all("executed").some(isIt)) yield `has a false entry: ${entry.seq}`;
      if (isCrossedOut(entry) && entry.operations.some((each) => /^(get|set) /.test(each)))
        yield `crosses out ${entry.operations}`;
    }
  }
}

/** The cards and the headline of the live page, once its replay has ended. */
function* falsePresent(lecture: Lecture, truth: Truth, { run, end }: Playback, present: Present | null) {
  const now = momentOf(run, end);
  const headline = captionAt(run, end, true).text;
  if (run.facts.answers !== lecture.rules.answers) yield `waits for ${run.facts.answers} replies`;
  const correct = lecture.idsThat(({ state, behaviour }) => state === "running" && behaviour === null);
  for (const id of lecture.ids) {
    const { state, behaviour } = lecture.processOf(id);
    const note = noteOf(now, id).text;
    const expected = {
      down: /^crashed$/,
      paused: /^paused$/,
      running: behaviour === null ? /^(?!crashed|paused|lies|caught)/ : /^lies|lying$/,
    };
    if (!expected[state].test(note)) yield `calls replica ${id} "${note}"`;
    if (state !== "running") continue;
    const { lastExecuted, viewChange } = lecture.machineOf(id);
    const summary = present?.replicas[id]?.summary ?? "";
    if (lecture.protocol === "pbft" && behaviour === null && viewChange !== null && !/changing view|catches up/.test(summary))
      yield `hides that replica ${id} changes its view: ${summary}`;
    if (note === lecture.rules.words.primary && !correct.some((each) => lecture.machineOf(each).primary === id))
      yield `calls replica ${id} the ${note}`;
    if (run.stateAt(id, end).lastExecuted !== lastExecuted) yield `hides how far replica ${id} is`;
    const own = truth.all("executed").filter(({ replica, requests }) => replica === id && requests.length > 0);
    const newest = Math.max(0, ...run.executions.filter(({ operations }) => operations.length > 0).map(({ seq }) => seq));
    // A fetched state replaces the entries on a card.
    const hasFetched = !truth.all("executed").some(({ replica, seq }) => replica === id && seq === lastExecuted);
    if (!hasFetched && own.some(({ seq }) => seq === newest) && !entriesOf(now, id).some(({ seq }) => seq === newest))
      yield `lacks number ${newest} on the card of replica ${id}`;
  }
  for (const [asked, value] of matches(headline, '^"([^"]*)" was answered with "([^"]*)"'))
    if (!answerTo(truth, asked).includes(value)) yield `has a false answer: ${headline}`;
  for (const [asked] of matches(headline, '^"([^"]*)" waits'))
    if (!asked.startsWith("get ") && answerTo(truth, asked).length > 0) yield `lets an answered request wait: ${headline}`;
  for (const [asked] of matches(headline, '^"([^"]*)" was executed\\.'))
    if (truth.isDenied(truth.requestFor(asked))) yield `hides that the client has no answer: ${headline}`;
  for (const [asked] of matches(headline, '^"([^"]*)" was executed, but'))
    if (!truth.isUnanswerable(truth.requestFor(asked))) yield `denies an answer: ${headline}`;
  const verdict = headlineOf(lecture.state.cluster);
  const works = /[Tt]he cluster works/;
  if (works.test(headline) && !/^(AGREES|SERVES)/.test(verdict)) yield `works, unlike the dashboard: ${headline}`;
  const faulty = lecture.idsThat(({ state, behaviour }) => state !== "running" || behaviour !== null);
  const named = matches(headline, "IDS").flatMap(([list]) => idsIn(list));
  if (works.test(headline) && without(faulty, ...named).length > 0) yield `hides a fault: ${headline}`;
  if (verdict.startsWith("DIVERGED") !== /fork at|different states/.test(headline)) yield `is wrong about a fork: ${headline}`;
}

/** The recording reaches further back than the live page's replay. */
const RECORDED = { kind: "last", count: 5 } as const;

/** What the live page and a recording say at this moment of a lecture, and what is wrong with it. */
export function judgePages(lecture: Lecture) {
  const truth = new Truth(lecture, 0, [...lecture.events]);
  const { playback, present } = livePageOf(lecture);
  const live = playback ?? fail("the live page shows nothing");
  const recording = recordingOf(lecture, RECORDED);
  const ofLive = [...falsePresent(lecture, truth, live, present), ...falseCaptions(lecture, truth, live)];
  const ofRecording = recording === null ? [] : [...falseCaptions(lecture, truth, recording)];
  return {
    shown: truthy([live, recording]).flatMap(({ run }) => run.cues.map(({ text }) => `page: ${text}`)),
    problems: [...ofLive.map((each) => `the live page ${each}`), ...ofRecording.map((each) => `the recording ${each}`)],
  };
}
