import { addAbortSignal, type Readable } from "node:stream";
import { type OperationResult, requestText, viewName } from "@bft/core";
import { trustsLeader, wordsOf } from "@bft/core/protocols";
import { ClusterClient, LineDecoder, type SubmitOptions, type SubmitOutcome, TextError } from "@bft/replica";
import { type Cluster, quorumOf, refuseIfStopped, runningReplicas } from "../cluster/cluster.js";
import { CliError } from "../command-line/errors.js";
import { refuseOddSpace } from "../command-line/pasted.js";
import { type Line, span, type Tone } from "../terminal/line.js";
import { counted, printable, replicasNamed, timeSpan } from "../terminal/text.js";

/**
 * Submits requests in order, as many at once as the cluster allows. Stops sending after the first failure.
 * The first `answered` requests were executed. The `unanswered` ones after them might still be executed.
 */
export async function submitAll(
  dir: string,
  requestsUntil: (stop: AbortSignal) => Iterable<readonly string[]> | AsyncIterable<readonly string[]>,
  options: SubmitOptions,
  onOutcome: (outcome: SubmitOutcome) => void,
) {
  const client = await ClusterClient.open(dir);
  let sent = 0;
  let answered = 0;
  let accepted = true;
  const failing = new AbortController();
  const { signal: failed } = failing;
  const fail = (error: unknown) => failing.abort(error);
  const underWay: Promise<void>[] = [];
  const report = async (outcome: Promise<SubmitOutcome>, before: Promise<void> | undefined) => {
    // The error is handled below, after the outcomes of the earlier requests.
    outcome.catch(() => undefined);
    await before;
    if (failed.aborted) return;
    const answer = await outcome;
    answered += 1;
    accepted &&= answer.results.every((result) => result.ok);
    onOutcome(answer);
  };
  try {
    for await (const operations of requestsUntil(failed)) {
      if (failed.aborted) break;
      client.check(operations);
      sent += 1;
      underWay.push(report(client.submit(operations, { ...options, inOrder: true }), underWay.at(-1)).catch(fail));
      if (underWay.length === client.window) await underWay.shift();
    }
  } catch (error) {
    await Promise.all(underWay);
    fail(error);
  }
  await Promise.all(underWay);
  await client.close();
  return { answered, unanswered: sent - answered, accepted, failure: failed.reason ?? null };
}

export function tooFewWarning(cluster: Cluster): string | null {
  refuseIfStopped(cluster);
  const { config } = cluster;
  const running = runningReplicas(cluster).length;
  const needed = quorumOf(config);
  if (running >= needed) return null;
  return `${running} of ${config.replicas.length} replicas are running, and ${needed} are needed; waiting for more ...`;
}

export function submittedText({ answered, unanswered }: Record<"answered" | "unanswered", number>): string {
  if (answered + unanswered === 0) return "nothing was submitted";
  const were = answered === 1 ? "was" : "were";
  const executed = answered === 0 ? "no operation was answered" : `the first ${counted(answered, "operation")} ${were} executed`;
  const sent = unanswered === 0 ? "" : `, the next ${unanswered} might still be executed`;
  return `${executed}${sent}, and nothing after that was submitted`;
}

/** @param stop ends the requests, even if the user has not typed the next line yet */
export async function* requestsOf(input: Readable, stop: AbortSignal): AsyncGenerator<readonly string[]> {
  let any = false;
  for await (const line of linesOf(addAbortSignal(stop, input))) {
    const operation = line.trim();
    if (operation === "" || operation.startsWith("#")) continue;
    any = true;
    refuseOddSpace(operation, operation.split(" ", 1)[0] ?? "");
    yield [operation];
  }
  if (!any) throw new CliError("nothing-to-submit", "standard input contains no operation; write one per line, such as: set x 1");
}

async function* linesOf(input: AsyncIterable<Buffer | string>): AsyncGenerator<string> {
  const decoder = new LineDecoder();
  try {
    for await (const piece of input) yield* decoder.add(Buffer.from(piece as string));
    yield* decoder.end();
  } catch (error) {
    throw error instanceof TextError ? new CliError("not-text", `standard input cannot be read: ${error.message}`) : error;
  }
}

function resultText({ ok, value }: OperationResult): string {
  if (!ok) return `refused: ${printable(value ?? "no reason given")}`;
  return value === null ? "(no value)" : printable(value);
}

export function outcomeSentence(outcome: SubmitOutcome, protocol: string): string {
  const { operations, results, seq, ordered, agreed, disagreed, latencyMs } = outcome;
  const answers = results.map((result, index) => `${operations[index]} → ${resultText(result)}`).join("; ");
  const against = disagreed.length > 0 ? `, ${counted(disagreed.length, "replica")} answered differently` : "";
  const by = trustsLeader(protocol) ? `from ${replicasNamed(agreed)}` : `${agreed.length} matching answers`;
  return `${answers}  (${ordered ? `slot ${seq}` : "not ordered"}, ${by}${against}, ${timeSpan(latencyMs)})`;
}

export function outcomeLines(outcome: SubmitOutcome, protocol: string): readonly Line[] {
  const { operations, results, seq, ordered, view, agreed, disagreed, silent, latencyMs } = outcome;
  const words = wordsOf(protocol);
  const row = (label: string, text: string, tone: Tone = "plain") => [span(`${label.padEnd(8)} `, "dim"), span(text, tone)];
  const valueTone = ({ value }: OperationResult) => (value === null ? "dim" : "strong");
  const changed = seq === 0 ? "before the last checkpoint" : `at ${words.seq} ${seq}`;
  return [
    ...results.map((result, index) => [
      ...row("result", resultText(result), result.ok ? valueTone(result) : "bad"),
      span(operations.length > 1 ? `   ${printable(operations[index] ?? "")}` : "", "dim"),
    ]),
    ordered
      ? row("slot", `${words.seq} ${seq}, ${words.view} ${viewName(view)}`)
      : row("slot", `none, because the read was not ordered; the data last changed ${changed}`),
    row("request", requestText(outcome)),
    trustsLeader(protocol)
      ? row("from", `${replicasNamed(agreed)}, the ${words.primary}`, "good")
      : row("agreed", agreed.length === 0 ? "none" : replicasNamed(agreed), "good"),
    ...disagreed.map(({ replica, results: theirs }) =>
      row("differs", `replica ${replica} answered: ${theirs.map(resultText).join("; ")}`, "lying"),
    ),
    ...(silent.length > 0 ? [row("silent", `${replicasNamed(silent)} did not answer in time`, "warn")] : []),
    row("latency", timeSpan(latencyMs)),
  ];
}

export function clientOnDemand(dir: string) {
  let opened: Promise<ClusterClient> | null = null;
  return {
    open(): Promise<ClusterClient> {
      opened ??= ClusterClient.open(dir);
      return opened.catch((error: unknown) => {
        opened = null;
        throw error;
      });
    },
    async close(): Promise<void> {
      const client = await opened?.catch(() => null);
      await client?.close();
    },
  };
}
