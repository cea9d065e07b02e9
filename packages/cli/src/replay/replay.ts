import { CliError } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { dirFlag } from "@bft/basics/errors";
import { clockTime, counted, printable, timeSpan } from "@bft/basics/format";
import { isHere } from "@bft/cluster/folder/cluster";
import { type Effect, type Input, isCustomModule, replicaId, runsOf, sum, untimedEventText, viewName } from "@bft/core";
import { protocolNamed, wordsOf } from "@bft/core/protocols";
import { wallNow } from "@bft/net";
import { type ReplayedLife, type ReplayedReplica, type ReplayWish, replayReplica, replicaProcess } from "@bft/replica";
import { type Line, paragraph, span, type Tone } from "../terminal/line.ts";

/** @throws CliError if nothing is recorded, ClusterError if the replica's key or service cannot be used */
export function replayAll(request: ReplayWish, onLife: (life: number) => void): ReplayReport {
  const { dir, cluster, replica } = request;
  const running = isHere({ dir, config: cluster }, replica) ? replicaProcess(dir, replica)?.state === "running" : null;
  const report = replayReplica(request, onLife);
  if (report.lives.length === 0 && report.unreadable === 0) throw nothingRecorded(request);
  return { ...report, ...identityOf(request), nowMs: wallNow(), running, dirFlag: dirFlag(dir) };
}

/** What `bft replay` reports about one replica. */
export interface ReplayReport extends ReplayedReplica, ReplicaIdentity {
  readonly nowMs: number;
  /** Null if the replica belongs to another machine. */
  readonly running: boolean | null;
  readonly dirFlag: string;
}

export function nothingRecorded({ dir, cluster, replica, life }: ReplayWish): CliError {
  const at = dirFlag(dir);
  const what = life === null ? "nothing" : `no run ${life}`;
  const error = (hint: string) => new CliError("nothing-recorded", `${what} of replica ${replica} is recorded; ${hint}${at}`, 2);
  if (cluster.trace === "off")
    return error(`the cluster runs with --trace off; to record from now on: ${bft`down`}${at}, then ${bft`up --trace full`}`);
  if (life === null) return error(`to begin a recording: ${bft`restart ${replica}`}`);
  return error(`to see all recorded runs: ${bft`replay ${replica}`}`);
}

/** What it takes to put a replica's inputs and effects into words. */
interface ReplicaIdentity {
  readonly protocol: string;
  readonly replica: number;
  readonly replicas: number;
}

export function identityOf({ cluster, replica }: ReplayWish): ReplicaIdentity {
  return { protocol: cluster.protocol, replica, replicas: cluster.replicas.length };
}

/** A running replica records several inputs per second. After this long without one, its recording has stopped. */
const SILENT_MS = 10_000;

export function replayLines(report: ReplayReport, width: number): readonly Line[] {
  const { lives, unreadable, hasKey } = report;
  const unread = `${counted(unreadable, "file")} of the recording cannot be read at all`;
  const keyless = "the replica's own signatures were not compared, because its key is not here";
  return [
    ...paragraph(headText(report), width),
    ...lives.flatMap((life) => lifeLines(life, report, width)),
    ...(unreadable === 0 ? [] : paragraph(unread, width, "warn")),
    ...lives.flatMap((life) => divergenceLines(life, report, width)),
    ...(hasKey ? [] : paragraph(keyless, width, "dim")),
    verdictLine(report),
  ];
}

export function replayVerdict({ lives, unreadable }: ReplayReport): "same" | "diverged" | "unknown" {
  if (lives.some(hasDiverged)) return "diverged";
  return unreadable > 0 || lives.some(({ notDone }) => notDone !== null) ? "unknown" : "same";
}

function hasDiverged({ notDone }: ReplayedLife): boolean {
  return notDone?.kind === "diverged";
}

export function replayExitCode(report: ReplayReport): 0 | 1 | 2 {
  return ({ same: 0, diverged: 1, unknown: 2 } as const)[replayVerdict(report)];
}

function headText({ lives, protocol, replica, untilMs, nowMs, running }: ReplayReport): string {
  const head = `replica ${replica} (${protocol}), ${counted(lives.length, "recorded run")}`;
  if (untilMs === null) return `${head}, from before this host was last started`;
  const age = Math.max(0, nowMs - untilMs);
  const stopped =
    running === true && age > SILENT_MS ? "; it is running, but no longer records its inputs; its log explains why" : "";
  return `${head}, until ${clockTime(untilMs)}, ${timeSpan(age)} ago${stopped}`;
}

function lifeLines(life: ReplayedLife, { protocol, replica, dirFlag }: ReplayReport, width: number): readonly Line[] {
  const { notDone, inputs, inputsDone, effects, viewsEntered, statesInstalled, tornBytes, reached } = life;
  const words = wordsOf(protocol);
  const rows: Line[] = [];
  const add = (text: string, tone: Tone) => {
    const label = rows.length === 0 ? `run ${life.life}` : "";
    rows.push(...paragraph(text, width, tone, span(label.padEnd("run 000  ".length), "strong")));
  };
  if (inputsDone > 0) {
    const some = inputsDone === inputs ? "" : `${inputsDone} of `;
    const parts = [`${some}${counted(inputs, "input")} and ${counted(effects, "effect")} replayed`];
    if (viewsEntered > 0) parts.push(`entered ${counted(viewsEntered, words.view)}`);
    if (statesInstalled > 0) parts.push(`installed ${counted(statesInstalled, "state")} from other replicas`);
    if (reached !== null) {
      const { view, lastExecuted, lowWaterMark } = reached;
      parts.push(`ended in ${words.view} ${viewName(view)}`, `executed ${lastExecuted}`, `${words.checkpoint} ${lowWaterMark}`);
    }
    add(parts.join(", "), "plain");
  }
  if (notDone !== null && !hasDiverged(life)) {
    const what = inputsDone > 0 ? "the rest cannot be replayed" : `${counted(inputs, "input")} cannot be replayed`;
    add(`${what}: ${notDoneText(life, replica, dirFlag)}`, "warn");
  }
  if (inputs === 0 && notDone === null) add("no recorded inputs", "plain");
  if (tornBytes > 0 && notDone === null)
    add(`its last ${counted(tornBytes, "byte")} are incomplete, which is normal after a crash`, "dim");
  return rows;
}

function divergenceLines({ life, lastDone }: ReplayedLife, report: ReplayReport, width: number): readonly Line[] {
  if (!lastDone?.divergence) return [];
  const { number, input, recorded: recordedKinds, effects, divergence } = lastDone;
  const { index, recorded, now, thrown } = divergence;
  const { replica, dirFlag } = report;
  const effect = effects[index];
  const difference = `effect ${index + 1}: recorded ${recorded ?? "none"}, now ${now ?? "none"}`;
  const details = effect === undefined ? "" : ` (${effectText(effect, report)})`;
  const texts = [`recorded: ${kindsText(recordedKinds)}`];
  if (thrown === null) {
    texts.push(`now:      ${kindsText(effects.map(({ kind }) => kind))}`);
    texts.push(`${difference}${details}${recorded === now ? ", with different content" : ""}`);
  } else texts.push(`now:      it throws: ${thrown}`);
  const cause = isCustomModule(report.protocol)
    ? `The likely cause is that ${report.protocol}, or a package that it imports, reads a clock, a file or random numbers such as Math.random(). If it doesn't, and neither bft nor Node.js has changed since the recording, this is a bug in bft.`
    : "Unless bft or Node.js has changed since the recording, this is a bug in bft.";
  return [
    [],
    ...paragraph(`differs: run ${life}, input ${number}: ${inputText(input, report)}`, width, "bad"),
    ...texts.flatMap((text) => paragraph(text, width, "plain", span("  "))),
    ...paragraph(
      `The same inputs must always have the same effects. ${cause} Please report it with the output of bft --version and of: ${bft`replay ${replica} --run ${life} --to ${number} --json`}${dirFlag}. Keep the cluster's folder, but do not publish it: it contains secret keys.`,
      width,
    ),
    [],
  ];
}

function verdictLine(report: ReplayReport): Line {
  const { lives } = report;
  const [inputs, effects] = [sum(lives, (life) => life.inputsDone), sum(lives, (life) => life.effects)];
  const differing = lives.filter(hasDiverged).length;
  const done = `${counted(inputs, "input")}, ${counted(effects, "equal effect")}, ${counted(differing, "difference")}`;
  const verdict = replayVerdict(report);
  if (verdict === "same") return [span(`the same: ${done}`, "good")];
  if (verdict === "diverged") return [span(`different: ${done}`, "bad")];
  if (inputs === 0) return [span("nothing could be replayed", "warn")];
  return [span(`the same, but not everything could be replayed: ${done}`, "warn")];
}

/** This format is stable: fields can be added, but existing ones never change. */
export function replayJson(report: ReplayReport) {
  const { protocol, replica, running, untilMs, hasKey, unreadable, lives } = report;
  return {
    replica,
    protocol,
    running,
    signatures: hasKey,
    verdict: replayVerdict(report),
    until: untilMs === null ? null : new Date(untilMs).toISOString(),
    unreadable,
    lives: lives.map(({ lastDone, until: _, boot: __, reached, ...life }) => ({
      ...life,
      reached: reached && { view: reached.view, lastExecuted: reached.lastExecuted, lowWaterMark: reached.lowWaterMark },
      divergence: lastDone?.divergence
        ? {
            number: lastDone.number,
            input: inputText(lastDone.input, report),
            index: lastDone.divergence.index,
            recorded: lastDone.recorded,
            now: lastDone.effects.map(({ kind }) => kind),
            thrown: lastDone.divergence.thrown,
          }
        : null,
    })),
  };
}

export function inputText(input: Input, { protocol, replica, replicas }: ReplicaIdentity): string {
  const event = protocolNamed(protocol).telling.ofInput(input, replicaId(replica), replicas);
  return event === null ? "starts" : untimedEventText(event);
}

export function effectText(effect: Effect, { protocol, replica, replicas }: ReplicaIdentity): string {
  if (effect.kind === "persist") return `writes ${counted(effect.record.length, "byte")}`;
  if (effect.kind === "start-timer") return `starts the ${effect.timer} timer: ${timeSpan(effect.delayMs)}`;
  if (effect.kind === "cancel-timer") return `stops the ${effect.timer} timer`;
  const event = protocolNamed(protocol).telling.ofEffect(effect, replicaId(replica), replicas);
  return event === null ? effect.kind : untimedEventText(event);
}

export function kindsText(kinds: readonly string[]): string {
  const runs = runsOf(kinds, ([first], kind) => kind === first);
  return runs.map((run) => (run.length === 1 ? run[0] : `${run[0]} x ${run.length}`)).join(", ") || "nothing";
}

/** Says why a run that has not diverged can't be replayed to its end. `at` is the --dir flag. */
export function notDoneText({ notDone, inputsGone, inputs, inputsDone }: ReplayedLife, replica: number, at: string): string {
  const { kind, detail } = notDone ?? {};
  if (kind === "beginning-gone")
    return `its first ${counted(inputsGone, "input")} were deleted to save space, and a run can be replayed only from its beginning; to begin a new run: ${bft`restart ${replica}`}${at}`;
  if (kind === "base-too-large") return "its initial state was too large to record";
  if (kind === "unknown-protocol") return "this version of bft does not know its protocol";
  const where = inputsDone > 0 && inputsDone < inputs ? ` after input ${inputsDone}` : "";
  return `its recording is damaged${where}${detail ? ` (${printable(detail)})` : ""}`;
}
