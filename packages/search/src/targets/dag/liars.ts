import type { Random } from "@bft/basics/random";
import { type AnyBlock, LINK, type Link, withoutNull } from "@bft/core";
import type { Strategy } from "../../driver/strategy.ts";
import type { Tuning } from "../../tuning/table.ts";
import type { Message } from "../plain/envelopes.ts";
import type { DagCluster } from "./cluster.ts";
import { DagForger } from "./forger.ts";
import type { Obstacles } from "./network.ts";
import { DagNode } from "./node.ts";

// A liar runs the protocol's own rules, once or as twins, and changes the links and other fields of their messages.
// It knows only the table, and what `accepts` lets through.

type Rates = Tuning["dag"]["liars"];

/** Call this before each round. */
export function prepareLiars(cluster: DagCluster, { group, isolated, isOutcast }: Obstacles, strategy: Strategy): void {
  const rates = strategy.tuning.dag.liars;
  cluster.liarsCopy = cluster.gst === null && strategy.choice("copies").chance(rates.copies);
  for (const id of cluster.liars) {
    const [first, second] = cluster.nodes.filter((node) => node.id === id) as [DagNode, DagNode?];
    const wantsTwin =
      group.length > 0 || (isolated.length === 0 && !isOutcast && strategy.choice(`twin of ${id}`).chance(rates.twin));
    if (second === undefined && wantsTwin) {
      const twin = new DagNode(cluster.setting, first.snapshot());
      twin.state.requests = [];
      cluster.nodes.push(twin);
    }
    // Where blocks need a certificate, both twins try to get one, and the loser stays behind.
    const isOver = first.state.round !== second?.state.round || (!wantsTwin && cluster.setting.linked.length === 1);
    if (second !== undefined && isOver)
      cluster.nodes.splice(cluster.nodes.indexOf(first.state.round < second.state.round ? first : second), 1);
  }
  for (const [index, node] of cluster.nodes.entries()) {
    if (!cluster.lies(node.id)) continue;
    node.falsify = (truth) => {
      const random = strategy.choice(`links of ${index}`);
      const isTempted = cluster.gst !== null || node.leaderOf(truth["round"]) === node.id;
      if (isOutcast && !isTempted) return [truth];
      return random.chance(isTempted ? rates.relinksIfTempted : rates.relinks)
        ? falsified(cluster, node, truth, random, rates)
        : [truth];
    };
  }
}

/** The liar's own rules go on with the first of these messages. */
function falsified(cluster: DagCluster, node: DagNode, truth: Message, random: Random, rates: Rates): readonly Message[] {
  const forger = new DagForger(cluster, node, random);
  const forged = random.chance(rates.forges) ? forger.changed(truth) : null;
  if (forged !== null) cluster.used.add("reused-values");
  let lie = forged !== null && node.accepts(forged, node.id) ? forged : truth;
  const { fieldLies } = cluster.setting;
  if (forged !== null && lie === truth) fieldLies.noteRefused(truth, forged);
  const further: Message[] = [];
  for (const [name, declared] of cluster.setting.table.get(truth.kind)?.fields ?? []) {
    const type = withoutNull(declared);
    const isAccepted = (value: unknown) => node.accepts({ ...lie, [name]: value }, node.id);
    if (type.is === "list" && type.of === LINK && truth[name] !== null) {
      // Links that are refused might pass with an excuse in another field, such as an old certificate.
      const excuse = forger.changed(lie, (_, other) => withoutNull(other).is !== "batch");
      const passes = (links: readonly Link[]) =>
        isAccepted(links) || (excuse !== null && node.accepts({ ...excuse, [name]: links }, node.id));
      const leader = leaderToEvade(cluster, node, truth["round"]);
      const links =
        (leader && evading(node, leader, truth[name], passes)) ??
        relinked(node, truth["round"], truth[name], passes, random, rates);
      const needsExcuse = excuse !== null && !isAccepted(links);
      lie = { ...(needsExcuse ? excuse : lie), [name]: links };
    }
    if (type !== LINK || !random.chance(rates.oddLinks)) continue;
    const candidates = knownUpTo(node, truth["round"]).filter((link) => link.id !== truth[name]?.id);
    const others = candidates.filter(isAccepted);
    if (others.length > 0) further.push({ ...lie, [name]: random.pick(others) });
    else if (candidates.length > 0) fieldLies.noteRefused(lie, { ...lie, [name]: candidates[0] });
  }
  const lies = [lie, ...further];
  for (const each of lies) fieldLies.noteChanged(truth, each);
  return lies;
}

function knownUpTo({ dag }: DagNode, round: number): readonly Link[] {
  return [...dag.blocks.values()].filter((block) => block.round <= round).map(({ link }) => link);
}

type Leader = Omit<Link, "id">;

/** The leader that only some replicas have committed. Or else, if the liar leads this round, one that has votes. */
function leaderToEvade({ correct, ahead, gst }: DagCluster, node: DagNode, round: number): Leader | undefined {
  const committed = correct.find(({ id }) => id === ahead[0])?.dag.position.leader;
  if (committed !== undefined || gst !== null || node.leaderOf(round) !== node.id) return committed;
  return [...node.dag.blocks.values()].findLast((block) => block.round < round - 1 && node.leaderOf(block.round) === block.from);
}

/** Links without any path to this leader. Null unless `accepts` allows them. */
function evading(
  { dag }: DagNode,
  leader: Leader,
  truth: readonly Link[],
  isAccepted: (links: readonly Link[]) => boolean,
): readonly Link[] | null {
  const isUnaware = (block: AnyBlock) => !dag.history(block, leader.round).some(({ from }) => from === leader.from);
  const blocks = [...dag.blocks.values()];
  const links = truth.flatMap((link) => {
    const kind = dag.get(link)?.message.kind;
    const isLike = ({ from, round, message }: AnyBlock) => from === link.from && round <= link.round && message.kind === kind;
    return blocks.findLast((block) => isLike(block) && isUnaware(block))?.link ?? [];
  });
  return isAccepted(links) ? links : null;
}

/** Makes one change after the other, and keeps those that are accepted. */
function relinked(
  node: DagNode,
  round: number,
  truth: readonly Link[],
  isAccepted: (links: readonly Link[]) => boolean,
  random: Random,
  rates: Rates,
): readonly Link[] {
  const { dag } = node;
  const [isFew, isNoVote, isOdd] = [rates.fewLinks, rates.noVote, rates.oddLinks].map((each) => random.chance(each));
  const isLeader = (link: Link) => link.round === round - 1 && node.leaderOf(link.round) === link.from;
  let links = truth;
  const attempt = (changed: readonly Link[]) => {
    if (isAccepted(changed)) links = changed;
  };
  for (const [index, link] of truth.entries()) {
    const block = dag.get(link);
    const rivals = block === null ? [] : dag.rivalsOf(block);
    if (rivals.length > 1) attempt(links.with(index, random.pick(rivals).link));
  }
  if (isNoVote) attempt(links.filter((link) => !isLeader(link)));
  if (isFew) for (const gone of random.sample(links, links.length)) attempt(links.filter((link) => link !== gone));
  if (!isOdd) return links;
  const known = knownUpTo(node, round);
  const oddFor = random.pick(oddLinksOf(node, known, links, random, rates));
  for (const [index, link] of links.entries()) attempt(links.with(index, oddFor(link) ?? link));
  // A liar's rivals beside each other could count twice.
  for (const link of known)
    if (links.length < node.replicas && link.round === round - 1 && link.from === node.id && !links.includes(link))
      attempt([...links, link]);
  return links;
}

/** Ways to replace each link, one for each check that a protocol can forget: authors, rounds and kinds. */
function oddLinksOf(
  { dag }: DagNode,
  known: readonly Link[],
  links: readonly Link[],
  random: Random,
  rates: Rates,
): readonly ((link: Link) => Link | undefined)[] {
  const repeated = random.pick(links);
  const back = 1 + random.below(rates.roundsBackMax);
  const kindOf = (link: Link) => dag.get(link)?.message.kind;
  const ofAuthor = ({ from }: Link, round: number) => known.filter((each) => each.from === from && each.round === round);
  return [
    () => repeated,
    (link) => ofAuthor(link, link.round - back).find((each) => kindOf(each) === kindOf(link)),
    (link) => random.pick(ofAuthor(link, link.round).filter((each) => kindOf(each) !== kindOf(link))),
  ];
}
