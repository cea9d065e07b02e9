import type { Explanation } from "@bft/cluster/explain/explain";
import { joinerIn } from "@bft/core";
import type { Lecture } from "./lecture.ts";
import { explanationsIn } from "./screens.ts";
import { type Of, type RequestId, Truth } from "./truth.ts";
import { idsIn, matches } from "./words.ts";

// What `bft explain` prints, and what `bft submit` prints when it gives up, beside what the simulator knows.

const isSame = (a: RequestId, b: RequestId) => a.client === b.client && a.timestamp === b.timestamp;

/** After a fork, the verdict says what each side did with the number, which can be about other requests. */
function* falseSides({ seq, verdict }: Pick<Explanation, "seq" | "verdict">, truth: Truth) {
  const here = new Truth(truth.run, seq ?? 0, truth.events);
  for (const [ids, name] of matches(verdict.text, "IDS executed NAME"))
    if (!idsIn(ids).every((id) => here.hasExecuted(id, name))) yield `was not executed by ${ids}`;
  for (const [ids, name] of matches(verdict.text, "IDS skipped NAME"))
    if (!idsIn(ids).every((id) => here.hasSkipped(id, name))) yield `was not skipped by ${ids}`;
}

function* falseFate({ subject, seq, verdict }: Explanation, truth: Truth) {
  if (subject.kind !== "request") return;
  if (verdict.text.includes("which was executed differently")) return yield* falseSides({ seq, verdict }, truth);
  // No execution lists a request to join, so only its number can be looked up.
  const isJoin = joinerIn(subject) !== null;
  if (isJoin && !verdict.text.includes("request to join")) yield "has no readable name";
  const isOwn = (event: Of<"executed">) => (isJoin ? event.seq === seq : event.requests.some((each) => isSame(each, subject)));
  const executions = truth.all("executed").filter(isOwn);
  const isCalledSkipped = /skipped|never/.test(verdict.text);
  if (isCalledSkipped && executions.some(({ replica }) => !truth.wasSetToLie(replica))) yield "was executed";
}

function* falseVotes({ seq, replicas }: Explanation, truth: Truth) {
  const said = seq === null ? [] : new Truth(truth.run, seq, truth.events).said;
  for (const { replica, votes, view, digest } of replicas) {
    const hasVoted = (id: number) => said.some((each) => each.from === id && each.view === view && each.digest === digest);
    // A liar's machine counts the true vote that it has never sent, and a DAG has no votes for a number.
    const invented = (votes?.have ?? []).filter((id) => id !== replica && !hasVoted(id) && !truth.wasSetToLie(id));
    if (invented.length > 0 && said.length > 0) yield `counts votes of ${invented} at ${replica}`;
  }
}

function* falseWords(text: string, lecture: Lecture, truth: Truth) {
  const sentBy = (id: number | string) => truth.all("sent").filter(({ replica }) => replica === +id);
  for (const [id, kind] of matches(text, "replica (\\d+) (?:has not sent a|sent no) ([\\w-]+)"))
    if (
      sentBy(id).some(
        ({ statement: s }) => s.kind === kind && ("view" in s ? s.view : undefined) === lecture.cluster.status(+id)?.view,
      )
    )
      yield `has sent its ${kind}`;
  for (const [view, ids] of matches(text, "change to view (\\d+) is in progress: IDS asks? for it"))
    if (
      !idsIn(ids).every(
        (id) => sentBy(id).some(({ statement: s }) => "newView" in s && s.newView === +view) || truth.wasSetToLie(id),
      )
    )
      yield "has asked for another view";
  for (const [ids] of matches(text, "IDS forwarded it"))
    if (!idsIn(ids).every((id) => truth.all("relayed").some(({ replica }) => replica === id))) yield "has forwarded nothing";
  if (/replies were lost/.test(text) && !truth.all("lost").some(({ to }) => to.startsWith("client"))) yield "no reply was lost";
}

export function* falseExplanations(lecture: Lecture, truth: Truth) {
  for (const { name, explanation, text } of explanationsIn(lecture)) {
    const all = [...falseFate(explanation, truth), ...falseVotes(explanation, truth), ...falseWords(text, lecture, truth)];
    yield* all.map((untruth) => `is false in ${name}: ${untruth}: ${explanation.verdict.text}`);
  }
}
