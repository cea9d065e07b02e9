import { readFileSync, statSync } from "node:fs";
import { CliError, whyUnreadable } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { decodeText, jsonProblem } from "@bft/basics/decode";
import { clockTime, counted, replicasNamed } from "@bft/basics/format";
import { manualPage } from "@bft/basics/manual";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { refuseUnsigned, unsignedKinds } from "@bft/cluster/folder/unsigned";
import { distinct, groupBy, truthy, viewName } from "@bft/core";
import type { Rule } from "@bft/core/evidence";
import { wordsOf } from "@bft/core/protocols";
import {
  type ClusterConfig,
  ClusterPaths,
  crossExamine,
  EvidenceFolder,
  type KeptProof,
  PROOF_BYTES_MAX,
  type ProofFileVerdict,
  parseClusterConfig,
  verifyProofText,
} from "@bft/replica";
import { type Line, span } from "../terminal/line.ts";
import { wrapped } from "../terminal/rows.ts";

export function gatherEvidence({ dir, config }: Cluster): EvidenceReport {
  const folder = new EvidenceFolder(new ClusterPaths(dir).evidence, config);
  const { messages, witnesses, proofs } = crossExamine(dir, config);
  for (const proof of proofs) folder.keep(proof);
  return { proofs: folder.proofs(), messages, witnesses, auth: config.auth, trace: config.trace };
}

export async function verifyEvidence(proofFile: string, configFile: string) {
  const config = await readConfig(configFile);
  refuseUnsigned(config, null);
  const text = readBounded(proofFile);
  const verdict: ProofFileVerdict = text === null ? { ok: false, reason: "too-large" } : verifyProofText(text, config);
  return { verdict, protocol: config.protocol };
}

async function readConfig(file: string): Promise<ClusterConfig> {
  const text = readBounded(file) ?? "";
  const problem = await jsonProblem(text);
  const config = problem === null ? parseClusterConfig(JSON.parse(text)) : { problem };
  if (!("problem" in config)) return config;
  const message = `${file} is not a cluster configuration (${config.problem}); use the cluster.json of the cluster`;
  throw new CliError("bad-cluster", message, 2);
}

function readBounded(file: string): string | null {
  try {
    return statSync(file).size > PROOF_BYTES_MAX ? null : decodeText(readFileSync(file));
  } catch (error) {
    throw new CliError("no-file", `${file} cannot be read: ${whyUnreadable(error)}`, 2);
  }
}

/** The proofs of lies in a cluster, and what was searched for them. */
interface EvidenceReport extends Pick<Cluster["config"], "auth" | "trace"> {
  readonly proofs: readonly KeptProof[];
  readonly messages: number;
  /** The replicas whose recordings were read. */
  readonly witnesses: readonly number[];
}

const INDENT = "  ";

const RULES: Readonly<Record<Rule, string>> = {
  "two-pre-prepares": "it proposed two batches for the same sequence number and view (§4.2)",
  "two-prepares": "it sent prepares for two batches with the same sequence number and view (§4.2)",
  "two-commits": "it sent commits for two batches with the same sequence number and view (§4.2)",
  "two-checkpoints": "it reported two different states after the same sequence number (§4.3)",
  "two-view-changes": "it sent two different view-changes for the same view (§4.4)",
  "two-new-views": "it sent two different new-views for the same view (§4.4)",
  "hidden-certificate": "its commit says that a batch was prepared, but its later view-change hides the batch (§4.2, §4.4)",
  "two-replies": "it sent two different answers to the same request (§4.1)",
  "two-proposals": "as leader, it proposed two values for the same position (a leader proposes only one value for each position)",
};

export function evidenceLines(report: EvidenceReport, protocol: string, columns: number): Line[] {
  const { proofs, messages, witnesses, auth, trace } = report;
  const dim = (text: string) => wrapped(text, columns - INDENT.length).map((row): Line => [span(INDENT + row, "dim")]);
  const looked = `${counted(messages, "signed message")}${witnesses.length === 0 ? "" : ` from the recordings of ${replicasNamed(witnesses)}`}`;
  const unproven =
    auth === "macs" ? dim(`In this cluster, ${unsignedKinds(protocol)} carry no signatures, so they prove nothing.`) : [];
  if (proofs.length === 0)
    return [
      messages === 0
        ? [span("nothing was examined", "warn"), span(": no signed message is recorded")]
        : [span("no replica is convicted", "good"), span(`: there is no contradiction in ${looked}`)],
      ...dim("A lie leaves proof if the liar signs two messages that contradict each other. Silence and delays leave none."),
      ...(trace === "off"
        ? dim(`The replicas record no messages; to change this: ${bft`down`}, then ${bft`up --trace full`}`)
        : []),
      ...unproven,
    ];
  const accused = distinct(proofs.map((proof) => proof.accused));
  const inOrder = proofs.toSorted((a, b) => a.accused - b.accused || (a.seq ?? 0) - (b.seq ?? 0) || a.foundAtMs - b.foundAtMs);
  return [
    [span(`convicted: ${replicasNamed(accused)}`, "lying"), span(`, with ${counted(proofs.length, "proof")} in ${looked}`)],
    // Further proofs for the same liar and rule only show the same lie in other slots.
    ...[...groupBy(inOrder, (proof) => `${proof.accused} ${proof.rule}`).values()].flatMap(([proof, ...others]) => [
      [],
      [span(`replica ${proof.accused}`, "lying"), span(`  ${RULES[proof.rule]}`)],
      ...dim(`${about(proof, protocol)}: ${proof.first} and ${proof.second}, found at ${clockTime(proof.foundAtMs)}`),
      ...dim(proof.file),
      ...(others.length === 0 ? [] : dim(`and ${counted(others.length, "more proof")} of this kind in the same folder`)),
    ]),
    [],
    ...unproven,
    ...dim(`To check a proof: ${bft`evidence verify <file>`}`),
    ...dim("On another host, also copy cluster.json from the cluster's folder, and add: --cluster cluster.json"),
  ];
}

export function verdictLines(verdict: ProofFileVerdict, protocol: string): Line[] {
  if (!verdict.ok) return [[span("proves nothing", "bad"), span(`: ${refusals[verdict.reason]}`)]];
  const { accused, rule, first, second } = verdict;
  return [
    [span(`replica ${accused} is convicted`, "lying"), span(`: ${RULES[rule]}`)],
    [span(`${INDENT}${about(verdict, protocol)}: it signed two conflicting messages, ${first} and ${second}`)],
    [span(`${INDENT}It lied, or it lost its records. A correct replica never signs both.`, "dim")],
  ];
}

const refusals: Readonly<Record<Extract<ProofFileVerdict, { ok: false }>["reason"], string>> = {
  "too-large": "the file is larger than any proof",
  "not-a-proof-file": `the file is not a proof; ${manualPage("inspect")} describes the format`,
  "other-cluster": "the proof belongs to another cluster; name the configuration of that cluster with --cluster",
  "unknown-replica": "this cluster has no such replica",
  "signature-invalid": "a signature is not valid, so the message was forged or changed",
  "not-a-message": "the signed data is not a message of the protocol",
  "no-contradiction": "a correct replica can sign both messages",
};

function about({ view, seq }: Pick<KeptProof, "view" | "seq">, protocol: string): string {
  const words = wordsOf(protocol);
  return truthy([seq !== null && `${words.seq} ${seq}`, view !== null && `${words.view} ${viewName(view)}`]).join(", ");
}
