import { distinct, isObject, listed, viewName } from "@bft/core";
import { type CertificateVotes, certificatesIn } from "../recording/certificates.ts";
import { announcementsIn } from "./announcements.ts";
import { isScripted } from "./compile.ts";
import { isDown } from "./incidents.ts";
import type { Chip } from "./picture.ts";
import type { StateAfterStep } from "./record.ts";
import type { BoardMessage, BoardRun } from "./run.ts";

/** What has become of a message at one replica. `how` ends a sentence about it, and `why` is shorter. */
export type MessageOutcome = Pick<Chip, "fate" | "why" | "isInTime"> & Readonly<{ how: string }>;

/** Whether the message is missing for as long as the faults last. */
export function isLost(fate: Chip["fate"]): boolean {
  return fate === "lost" || fate === "resent";
}

function missed(fate: Chip["fate"], how: string, why: string): MessageOutcome {
  return { fate, how, why, isInTime: false };
}

export function outcomeOf(run: BoardRun, shown: BoardMessage, to: number): MessageOutcome {
  const { letter } = shown;
  if (letter.from === to) return { fate: "own", how: "", why: null, isInTime: true };
  const taken = letter.taken.get(to);
  if (taken === undefined) return untaken(run, shown, to);
  const loss = letter.lost.get(to);
  const isResent = loss !== undefined && letter.tick <= run.healed && taken > run.healed;
  if (!isResent && loss !== undefined && taken > run.end) return lost(loss);
  const late = lateness(run, shown, to, taken);
  if (isResent) {
    const isInTime = late === null && taken <= run.end;
    const how = " is lost, but is sent again and arrives after the faults";
    return { fate: "resent", how, why: isInTime ? "lost at first, and sent again" : "lost, and sent again too late", isInTime };
  }
  if (late !== null) return late;
  const how = loss === undefined || isScripted(run.plan) ? " arrives" : " arrives, although one copy is lost";
  if (!run.isUnvoted(shown, to)) return { fate: "arrives", how, why: null, isInTime: true };
  const why = whyUnvoted(run, shown, to, taken);
  return missed("unvoted", `${how}, but replica ${to} doesn't vote for it: ${why}`, `gets no vote: ${why}`);
}

function lost(loss: string | undefined): MessageOutcome {
  if (loss === "the link is cut") return missed("lost", ` is lost, because ${loss}`, `lost, ${loss}`);
  return missed("lost", " is lost", "lost");
}

function untaken(run: BoardRun, shown: BoardMessage, to: number): MessageOutcome {
  const { recording, protocol } = run;
  const { letter } = shown;
  const reason = protocol.explanations.reasons[letter.dropped.get(to) ?? ""];
  if (reason?.kind === "fault") {
    const why = letter.dropped.get(to) === "refused" ? whyRefused(run, shown, to) : (whyUnproven(run, shown) ?? reason.words);
    return missed("refused", ` is refused: ${why}`, `refused: ${why}`);
  }
  if (letter.dropped.get(to) === "below-window" && run.executions.some(({ replica }) => replica === to))
    return missed("late", ` is ignored, because replica ${to} has already decided`, "not needed any more");
  if (reason !== undefined) return missed("late", ` is ignored, because ${reason.words}`, `ignored: ${reason.words}`);
  const loss = letter.lost.get(to);
  const isComing = loss === undefined && (letter.due.get(to) ?? 0) >= (recording.world?.scheduler.now ?? 0);
  if (isComing) return missed("coming", " is still on its way when the run ends", "still on its way");
  return isDown(run, to, letter.tick)
    ? missed("lost", ` is lost, because replica ${to} is down`, "lost, it is down")
    : lost(loss);
}

/** Null unless the message lacks a certificate that it must have. */
function whyUnproven({ protocol }: BoardRun, { saying }: BoardMessage): string | null {
  const fields = [...(protocol.plain?.table?.get(saying.kind)?.fields ?? [])];
  const isUnproven = fields.some(([name, type]) => type.is === "certificate" && saying.details[name] == null);
  return isUnproven ? "it has no signed votes as proof" : null;
}

/** `accepts` gives no reason. So this names what the table of messages shows to be wrong, if anything. */
function whyRefused(run: BoardRun, shown: BoardMessage, to: number): string {
  const name = run.unsignedNameIn(shown, to);
  if (name !== null) return `it lacks the signature of replica ${name}`;
  const { letter, saying, row } = shown;
  const { from } = letter;
  const { leaderWord, protocol } = run;
  const leader = run.beginnings.get(row)?.leader ?? null;
  const isForLeader = saying.phase === 0 || announcementsIn(run, row).includes(saying.kind);
  if (isForLeader && leader !== null && leader !== from) return `replica ${from} is not the ${leaderWord}`;
  const countsProposal = run.thresholds.some((each) => each.of === saying.kind && each.countsProposal);
  if (countsProposal && leader === from) return `the ${leaderWord}'s ${protocol.words.phases[0]?.name} is already its vote`;
  return "by the protocol's rules, no correct replica sends this";
}

/** Null if the message has come in time. */
function lateness(run: BoardRun, shown: BoardMessage, to: number, taken: number): MessageOutcome | null {
  if (helpsToDecide(run, shown, to, taken)) return null;
  // A further vote can still complete a larger certificate.
  const answer = shown.saying.phase === null ? answerWithout(run, shown, to, taken)?.saying.kind : undefined;
  if (answer !== undefined)
    return missed("late", ` arrives only after replica ${to} has sent its ${answer}`, `too late for its ${answer}`);
  const state = run.recording.stateAt(to, taken - 1);
  if (state === undefined || state.view <= shown.row || state.executed >= run.seq) return null;
  // In a chain, the votes go to the next leader, which has entered its view with its own vote.
  const isForNextLeader = state.view === shown.row + 1 && state.leader === to && !shown.letter.isBroadcast;
  if ((isForNextLeader && shown.saying.phase !== null) || isPassedOn(run, shown, to, taken)) return null;
  const view = `${run.protocol.words.view} ${viewName(state.view)}`;
  return missed("late", ` arrives only in ${view}`, `late, it is already in ${view}`);
}

/** Whether the receiver later sends a certificate with this vote. */
function isPassedOn(run: BoardRun, vote: BoardMessage, to: number, taken: number): boolean {
  const hasVote = (votes: CertificateVotes) => isOfSuch(run, vote, votes) && votes.signers.includes(vote.letter.from);
  return run.shown.some(
    ({ letter, saying }) => letter.from === to && letter.tick >= taken && certificatesIn(saying.details).some(hasVote),
  );
}

function isOfSuch({ slots }: BoardRun, { saying }: BoardMessage, { kind, fields }: CertificateVotes): boolean {
  return kind === saying.kind && slots.reader.viewIn(fields) === saying.view;
}

/** Whether this message makes the receiver execute, or a later one with the same vote does. */
function helpsToDecide(run: BoardRun, { saying, row }: BoardMessage, to: number, taken: number): boolean {
  const isAlike = (cause?: BoardMessage) =>
    cause?.row === row && cause.saying.kind === saying.kind && cause.saying.digest === saying.digest;
  return run.executions.some(
    (each) => each.replica === to && (each.tick === taken || (each.tick > taken && isAlike(run.causeOf(each)))),
  );
}

/** A message in which the receiver has passed on a certificate of such messages, before it got this one. */
function answerWithout(run: BoardRun, vote: BoardMessage, to: number, taken: number): BoardMessage | undefined {
  const isAnswer = ({ saying }: BoardMessage) => certificatesIn(saying.details).some((votes) => isOfSuch(run, vote, votes));
  return run.sentBy(to, vote.row).find((each) => each.letter.tick < taken && isAnswer(each));
}

/** The rules give no reason either. This is the first fact about the replica that stands against the proposal. */
function whyUnvoted(run: BoardRun, { saying, row }: BoardMessage, to: number, taken: number): string {
  const { protocol, batches, recording } = run;
  const last = recording.statesOf(to).findLast((each) => each.tick <= run.end && each.view <= row);
  const inView = `${protocol.words.view} ${viewName(last?.view ?? 0)}`;
  if (last === undefined || last.view < row) return `it is still in ${inView}`;
  const own = run.sentBy(to, row).find((each) => each.saying.phase !== null && each.saying.digest !== saying.digest);
  if (own?.saying.digest != null) return `it has voted for ${batches.nameOf(own.saying.digest)}`;
  const hasGot = (kind: string) => run.inRow(row, kind).some(({ letter }) => letter.from === to || letter.taken.has(to));
  const [lacking] = announcementsIn(run, row).filter((kind) => !hasGot(kind));
  if (lacking !== undefined) return `it has no ${lacking}`;
  const farewell = run.sentBy(to, row + 1).find(({ letter }) => letter.tick < taken);
  if (farewell !== undefined) return `it has sent its ${farewell.saying.kind} for the next ${protocol.words.view}`;
  const rivals = rivalsIn(run, last, saying.digest);
  const announcement = announcementsIn(run, row)
    .flatMap((kind) => run.inRow(row, kind))
    .find(({ letter }) => letter.taken.has(to));
  const reported = rivals.find((digest) => announcement !== undefined && isReportedIn(run, announcement, digest));
  if (reported !== undefined) return `the ${announcement?.saying.kind} reports ${batches.nameOf(reported)}`;
  if (rivals.length > 0) return `it holds on to ${listed(rivals.map((digest) => batches.nameOf(digest)))}`;
  return "the protocol's rules don't let it";
}

/** Whether a correct replica's message in the announcement's certificate reports this batch. */
function isReportedIn(run: BoardRun, { saying, row }: BoardMessage, digest: string): boolean {
  const reports = certificatesIn(saying.details).flatMap(({ kind, signers }) =>
    run.inRow(row, kind).filter(({ letter: { from } }) => signers.includes(from) && run.correct.includes(from)),
  );
  return reports.some((report) => run.batches.about(report.saying) === digest);
}

/** The other batches that the replica's variables name, for example in a lock. */
function rivalsIn({ slots }: BoardRun, { memory }: StateAfterStep, digest: string | null): readonly string[] {
  const digestIn = (value: unknown) => (isObject(value) ? value["digest"] : value);
  const named = Object.values(memory).flat().map(digestIn);
  return distinct(named.filter((each): each is string => each !== digest && slots.reader.batches.has(each as string)));
}
