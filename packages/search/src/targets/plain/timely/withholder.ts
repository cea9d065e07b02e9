import { Random } from "@bft/basics/random";
import { range, without } from "@bft/core";
import { uncounted } from "@bft/sim/work";
import { beginningOf, Cluster, type Snapshot } from "../cluster.ts";
import { type Envelope, type Message, textOf } from "../envelopes.ts";
import { rehashed } from "../forgery/hashes.ts";
import type { Setting } from "../setting.ts";
import { TimelyNetwork } from "./network.ts";
import type { Cue } from "./plays.ts";
import { afterGst } from "./synchrony.ts";

// A lying leader names a digest whose batch nobody has. If the replicas decide it, they can never execute it.
//
// Many tables let a proposal leave out its batch, and nearly all of those protocols fetch the batch before they vote.
// The lie would only waste their tries. So one run without faults first shows whether a replica votes for such a
// proposal. That run has a setting of its own, and its work isn't counted, so it changes no seed's search.
// It misses a protocol that votes blindly only after a view change.

/** Transcripts show the digest as the hash of this text. */
const WITHHELD = "a batch that nobody has";

/** The latest proposal of this replica, or of its twin, in this view. */
export function proposalOf({ log, roles }: Cluster, leader: number, view: number): Envelope | undefined {
  const [kind] = roles.setting.phases;
  return log.findLast(({ author, envelope }) => author === leader && envelope.view === view && envelope.message.kind === kind)
    ?.envelope;
}

/** The same proposal, about a batch that nobody has. */
export function withheld(setting: Setting, proposal: Message): Message {
  return rehashed(setting, { ...proposal, digest: setting.hash(WITHHELD), ...("batch" in proposal && { batch: null }) });
}

/**
 * A lie after GST waits for an event, and nothing happens in a first view whose leader is silent. So this tells the lie
 * before GST. Null unless a liar's twin has proposed at the start.
 */
export function afterFirstWithholding(start: Snapshot): Snapshot | null {
  const cluster = new Cluster(start, true);
  const { setting, correct } = cluster.roles;
  const truth = cluster.isCorrect(cluster.leader) ? undefined : proposalOf(cluster, cluster.leader, start.view);
  if (truth === undefined) return null;
  const envelope = setting.envelope(truth.from, withheld(setting, truth.message), truth.view);
  for (const to of correct) if (cluster.ending === null) cluster.apply({ kind: "message", envelope, to, at: 0 });
  return cluster.ending === null ? cluster.snapshot() : null;
}

const answers = new WeakMap<Setting, boolean>();

/** Whether a replica votes for a digest although it lacks the batch. */
export function votesBlindly(setting: Setting): boolean {
  const known = answers.get(setting) ?? (mayOmitBatch(setting) && uncounted(() => isSeenVotingBlindly(setting.anew())));
  answers.set(setting, known);
  return known;
}

function mayOmitBatch({ table, phases: [proposal = ""], observed }: Setting): boolean {
  const fields = table.get(proposal)?.fields;
  if (observed !== null || fields?.has("digest") !== true) return false;
  return fields.get("batch")?.is !== "batch";
}

function isSeenVotingBlindly(setting: Setting): boolean {
  const correct = range(setting.plan.replicas);
  const start = new Cluster(beginningOf({ setting, correct, liars: [] }), false);
  start.begin(new Random(0));
  let isSeen = false;
  let snapshot = start.ending === null ? afterGst(start.snapshot(), []) : null;
  // The first views can end without a proposal.
  for (let views = 0; snapshot !== null && views < correct.length; views++) {
    const network = new TimelyNetwork(snapshot, false);
    // The first leader can have proposed as soon as it got the requests.
    if (views === 0) isSeen = correct.some((leader) => getsBlindVote(network, leader, network.view));
    const onCues = (cues: readonly Cue[]) => {
      const proposing = cues.filter(({ kind, name }) => kind === "sends" && name === setting.phases[0]);
      isSeen ||= proposing.some(({ replica, view }) => getsBlindVote(network, replica, view));
    };
    const { next, ending } = network.play({ isSlow: () => false, onCues });
    snapshot = ending === "failed" ? next : null;
  }
  return isSeen;
}

/** Tries the lie on copies of the replicas, before the true proposal reaches them. */
function getsBlindVote({ cluster, running, now }: TimelyNetwork, leader: number, view: number): boolean {
  const { setting } = cluster.roles;
  const truth = proposalOf(cluster, leader, view);
  if (truth === undefined) return false;
  const lie = setting.envelope(truth.from, withheld(setting, truth.message), truth.view);
  // In a chain, a vote can name only the id of the block.
  const names = Object.values(lie.message).filter((value) => typeof value === "string" && !textOf(truth.message).includes(value));
  const isForLie = (vote: Envelope) => setting.isVote(vote) && names.some((name) => textOf(vote.message).includes(name));
  const votes = (id: number) =>
    cluster
      .node(id)
      .tryOut([lie], now)
      ?.said.some(({ envelope }) => isForLie(envelope));
  return cluster.isAccepted(lie) && without(running, truth.from).some(votes);
}
