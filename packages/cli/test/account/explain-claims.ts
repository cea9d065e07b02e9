import { explainSlot, subjectNow } from "@bft/cluster/explain/explain";
import { shownSeq, situationOf } from "@bft/cluster/explain/situation";
import { searchFor } from "@bft/cluster/explain/trace-search";
import { joinerIn } from "@bft/core";
import { explainLines, shortLines } from "../../src/explain/lines.js";
import { lineText } from "../../src/terminal/line.js";
import { idsIn, pattern } from "./claims.js";
import { Truth } from "./truth.js";

// What `bft explain` prints, and what `bft submit` prints when it gives up, beside what the simulator knows.

/** So many of the latest requests are explained after each step. */
const REQUESTS_ASKED = 3;

const matches = (text, words) => [...text.matchAll(pattern(words, "g"))].map((match) => match.slice(1));
const isSame = (a, b) => a.client === b.client && a.timestamp === b.timestamp;

/** Runs the code of `bft explain` on a first look at the lecture, and on its traces. */
export function explanationOf(lecture, subject, { model = lecture.firstLook(), events = lecture.traced, known = {} } = {}) {
  const { protocol, faults, ids, rules } = lecture;
  const read = (seq) => {
    const search = searchFor(subject, seq, rules);
    for (const event of events) if ("replica" in event) search.observe(event);
    for (const event of events) if (!("replica" in event)) search.observeClient(event);
    return search.facts(null);
  };
  const first = read(shownSeq(model.replicas, subject));
  const trace = first.seq === null || first.account?.seq === first.seq ? first : read(first.seq);
  const { checkpointInterval, pipelineDepth } = lecture.cluster.world.plan.settings;
  const config = {
    ...{ protocol, faults, replicas: ids.map((id) => ({ id })), clients: Array.from({ length: 16 }) },
    ...{ limits: { checkpointInterval, pipelineDepth }, reads: "ordered", auth: "signatures" },
  };
  return explainSlot(situationOf(config, model, subject, { ...trace, ...known }));
}

/** After a fork, the verdict says what each side did with the number, which can be about other requests. */
function* falseSides({ seq, verdict }, truth) {
  const here = new Truth(truth.run, seq, truth.events);
  for (const [ids, name] of matches(verdict.text, "IDS executed NAME"))
    if (!idsIn(ids).every((id) => here.hasExecuted(id, name))) yield `was not executed by ${ids}`;
  for (const [ids, name] of matches(verdict.text, "IDS skipped NAME"))
    if (!idsIn(ids).every((id) => here.hasSkipped(id, name))) yield `was not skipped by ${ids}`;
}

function* falseFate({ subject, seq, verdict }, truth) {
  if (subject.kind !== "request") return;
  if (verdict.text.includes("which was executed differently")) return yield* falseSides({ seq, verdict }, truth);
  // No execution lists a request to join, so only its number can be looked up.
  const isJoin = joinerIn(subject) !== null;
  if (isJoin && !verdict.text.includes("request to join")) yield "has no readable name";
  const isOwn = (event) => (isJoin ? event.seq === seq : event.requests.some((each) => isSame(each, subject)));
  const executions = truth.all("executed").filter(isOwn);
  const isCalledExecuted = / was executed(?! differently)/.test(verdict.text);
  if (isCalledExecuted && executions.length === 0) yield "was never executed";
  const isCalledSkipped = /skipped|never/.test(verdict.text);
  if (isCalledSkipped && executions.some(({ replica }) => !truth.wasSetToLie(replica))) yield "was executed";
}

function* falseVotes({ seq, replicas }, truth) {
  const said = seq === null ? [] : new Truth(truth.run, seq, truth.events).said;
  for (const { replica, votes, view, digest } of replicas) {
    const hasVoted = (id) => said.some((each) => each.from === id && each.view === view && each.digest === digest);
    // A liar's machine counts the true vote that it has never sent, and a DAG has no votes for a number.
    const invented = (votes?.have ?? []).filter((id) => id !== replica && !hasVoted(id) && !truth.wasSetToLie(id));
    if (invented.length > 0 && said.length > 0) yield `counts votes of ${invented} at ${replica}`;
  }
}

function* falseWords(text, lecture, truth) {
  const sentBy = (id) => truth.all("sent").filter(({ replica }) => replica === +id);
  for (const [ids, state] of matches(text, "IDS (?:is|are) (down|paused)"))
    if (!idsIn(ids).every((id) => lecture.processes[id].state === state)) yield `is not ${state}`;
  for (const [id, kind] of matches(text, "replica (\\d+) (?:has not sent a|sent no) ([\\w-]+)"))
    if (sentBy(id).some(({ statement }) => statement.kind === kind && statement.view === lecture.cluster.status(+id)?.view))
      yield `has sent its ${kind}`;
  for (const [view, ids] of matches(text, "change to view (\\d+) is in progress: IDS asks? for it"))
    if (!idsIn(ids).every((id) => sentBy(id).some(({ statement }) => statement.newView === +view) || truth.wasSetToLie(id)))
      yield "has asked for another view";
  for (const [ids] of matches(text, "IDS forwarded it"))
    if (!idsIn(ids).every((id) => truth.all("relayed").some(({ replica }) => replica === id))) yield "has forwarded nothing";
  if (/replies were lost/.test(text) && !truth.all("lost").some(({ to }) => to.startsWith("client"))) yield "no reply was lost";
}

export function* falseExplanations(lecture, truth) {
  const seen = { model: lecture.firstLook(), events: lecture.traced };
  const requestOf = ({ client, timestamp }) => ({ kind: "request", client, timestamp });
  const subjects = [subjectNow(seen.model), ...truth.all("invoked").slice(-REQUESTS_ASKED).map(requestOf)];
  const screens = subjects.flatMap((subject) => {
    const explanation = subject && explanationOf(lecture, subject, seen);
    return explanation ? { name: "explain", explanation, lines: explainLines(explanation, 1000).map(lineText) } : [];
  });
  if (lecture.givenUp !== null) {
    const explanation = explanationOf(lecture, requestOf(lecture.givenUp), {
      ...seen,
      known: { invoked: true, answered: false },
    });
    screens.push({ name: "submit", explanation, lines: shortLines(explanation) });
  }
  for (const { name, explanation, lines } of screens) {
    const text = lines.join("\n");
    const all = [...falseFate(explanation, truth), ...falseVotes(explanation, truth), ...falseWords(text, lecture, truth)];
    yield* all.map((untruth) => `is false in ${name}: ${untruth}: ${explanation.verdict.text}`);
  }
}
