import { isObject } from "@bft/core";
import { span } from "../../terminal/line.ts";
import { type LessonRun, NEVER, type SentMessage } from "./lesson-run.ts";
import { BLANK, DOWN, type StepCell, type StepDrawer, slots } from "./step.ts";

/** A whole view of a chained protocol: the leader's block, the votes for it, and the replica that collects them. */
export const chainedView: StepDrawer = (run, view) => {
  const sent = run.messages.filter((each) => each.view === view);
  const block = sent.find(({ phase }) => phase === 0);
  const votes = sent.filter(({ phase }) => phase === 1);
  const cells = run.replicas.map((id) => {
    const cell = block === undefined ? idleCell(run, view, id) : activeCell(run, block, votes, id);
    return block === undefined ? cell : withExecution(run, block, id, cell);
  });
  return { label: `${run.protocol.words.view} ${view}`, cells };
};

function idleCell(run: LessonRun, view: number, id: number): StepCell {
  if (run.index.isDown(id, NEVER)) return id === run.leaderOf(view) ? { words: span("crashed leader", "bad") } : DOWN;
  const hasTimedOut = run.messages.some((each) => each.from === id && each.view === view + 1 && each.phase === null);
  return hasTimedOut ? { words: span("timeout", "warn") } : BLANK;
}

function activeCell(run: LessonRun, block: SentMessage, votes: readonly SentMessage[], id: number): StepCell {
  const root = run.names.of(rootOf(run, block));
  if (id === block.from) return { words: span(`${block.seq === 1 ? "proposes" : "extends"} ${root}`, "strong") };
  const { quorum } = run;
  const addressed = votes.filter(({ to }) => to.has(id));
  if (run.index.isDown(id, block.tick))
    return addressed.length < quorum ? DOWN : { words: span(`misses ${quorum} votes`, "bad") };
  const got = run.index.peak(addressed, id).stake;
  if (got >= quorum) return { words: span(`${slots(got, quorum)} certifies it`, "good") };
  if (votes.some(({ from }) => from === id)) return { words: span("sends its vote") };
  return block.lost.has(id) ? { words: span("message lost", "warn") } : BLANK;
}

function withExecution(run: LessonRun, block: SentMessage, id: number, cell: StepCell): StepCell {
  const executed = run.executions.find(({ replica, view }) => replica === id && view === block.view);
  if (executed === undefined) return { ...cell, deed: { gist: "", verb: "execute", object: "nothing yet" } };
  const name = run.names.of(executed.digest);
  const deed = { gist: name, verb: "get", object: `the ${run.quorum} votes needed to execute ${name}` };
  return { ...cell, detail: span(`executes ${name}`, "badBar"), deed };
}

/** The digest of the first block in the chain that ends with this one. */
function rootOf(run: LessonRun, block: SentMessage): string | null {
  const { qc } = block.details;
  const parent = isObject(qc) && run.messages.find(({ phase, details }) => phase === 0 && details["id"] === qc["id"]);
  return parent ? rootOf(run, parent) : block.digest;
}
