import { setTimeout } from "node:timers/promises";
import { ClusterError, orNull } from "@bft/basics/errors";
import { idsOf } from "@bft/basics/format";
import { truthy } from "@bft/core";
import { openAbciRelay } from "../abci/relay.ts";
import type { Fact } from "../history.ts";
import { attemptsOf, Liar, type LieOrder } from "../lies/liar.ts";
import { partOf } from "../lies/lie.ts";
import { fateOf, fateText, type ToldLie, toldText, wasAgreedTo } from "../lies/told.ts";
import { whyNoAppLies } from "../limits.ts";
import type { AppLiesView } from "../view.ts";
import { HeadStart } from "./head-start.ts";
import { LogWitness } from "./log-witness.ts";
import type { NodeProcess, Owner } from "./node-process.ts";
import type { Relays } from "./relays.ts";

/** A late vote must still arrive before the next height begins, which takes half a second. */
const POLL_MS = 20;
/** If the others need the liar's vote, they never decide without it. */
const DECISION_MS = 3_000;
/** CometBFT passes a vote on within 50 ms. */
const HEAD_START_MS = 150;
const TOLD_MAX = 200;

/** What the lies need from their supervisor. */
interface Host extends Pick<Owner, "system" | "layout" | "history"> {
  readonly replicas: readonly NodeProcess[];
  readonly connected: readonly NodeProcess[];
  readonly relays: Relays;
  readonly isArranging: boolean;
  record(fact: Fact): void;
}

/** A liar, and the port of the relay in which it works. */
export type RelayedLiar = Readonly<{ liar: Liar; port: number }>;

/** The liars on the ABCI connections of one cluster, and what the honest replicas make of their lies. */
export class AppLies {
  readonly witness: LogWitness;
  readonly #arePossible: boolean;
  readonly #host: Host;
  readonly #addresses: readonly string[];
  readonly #liars = new Map<number, RelayedLiar>();
  readonly #headStart: HeadStart;
  readonly #told: ToldLie[] = [];
  #count = 0;

  constructor(host: Host) {
    const { system, layout, history } = host;
    const addressOf = system.validatorAddress?.bind(system);
    this.#host = host;
    this.#headStart = new HeadStart(host);
    this.#addresses = (addressOf && orNull(() => layout.replicas.map((node) => addressOf(node, layout).toUpperCase()))) ?? [];
    this.#arePossible = whyNoAppLies(system, layout) === null;
    const record = (fact: Fact) => host.record(fact);
    this.witness = new LogWitness({ history, addresses: this.#addresses, told: this.#told, record });
  }

  /** Null unless the replica runs with a relay now. */
  liarOf({ node, isRelayed }: NodeProcess): Liar | null {
    return (isRelayed && this.#liars.get(node.id)?.liar) || null;
  }

  /** A relay stays open as long as the supervisor runs. */
  async relayFor({ node, reader }: NodeProcess): Promise<RelayedLiar> {
    const known = this.#liars.get(node.id);
    if (known !== undefined) return known;
    const address = this.#addresses[node.id];
    const appPort = (await reader.commands(0)).at(-1)?.relayTo;
    if (address === undefined || appPort === undefined)
      throw new ClusterError("refused", `the node's file gives replica ${node.id} no address, or no application to relay to`);
    const liar = new Liar({
      replica: node.id,
      address,
      onTold: (told) => this.#remember(told),
      beforeVote: (told, isLate) => this.#beforeVote(told, isLate),
      onDecision: (told) => this.#judge(told),
    });
    const { port } = await openAbciRelay(appPort, liar.handlers);
    this.#liars.set(node.id, { liar, port });
    return { liar, port };
  }

  setOrder(node: NodeProcess, order: LieOrder | null): void {
    const liar = this.liarOf(node);
    if (liar !== null) liar.order = order;
    this.#prepareVote(node.node.id);
  }

  #prepareVote(replica: number): void {
    const liar = this.#liars.get(replica)?.liar;
    const lie = liar?.seen.has("extensions") ? liar.order?.lie : undefined;
    if (lie !== undefined && partOf(lie) === "extension" && !lie.isLate) this.#headStart.give(replica);
    else this.#headStart.end();
  }

  get view(): AppLiesView {
    const lying = this.#host.replicas.flatMap((node) => {
      const order = this.liarOf(node)?.order;
      if (!order) return [];
      const attempts = attemptsOf(order);
      const latest = attempts.findLast(({ block }) => block !== "undecided") ?? attempts.at(-1) ?? null;
      return { replica: node.node.id, lie: order.lie.name, count: order.count, latest, whyNot: order.whyMissed };
    });
    const { hurt, unrefused } = this.#host.history.standing;
    return {
      arePossible: this.#arePossible,
      lying,
      hurt: [...hurt.values()],
      unrefused: unrefused?.isExact ? unrefused.lie : null,
    };
  }

  /** The latest lies, the newest last, and the number of all. */
  get told(): Readonly<{ latest: readonly ToldLie[]; count: number }> {
    return { latest: this.#told, count: this.#count };
  }

  #remember(told: ToldLie): void {
    this.#count += 1;
    if (this.#told.push(told) > TOLD_MAX) this.#told.shift();
  }

  async #beforeVote(told: ToldLie, isLate: boolean): Promise<void> {
    if (isLate) told.wasLate = (await this.#decisionsAt(told.height)).every((decision) => decision !== null);
    if (!told.wasLate) void this.#followVote(told);
  }

  /** CometBFT has verified each vote that it has when it decides. It logs a refusal only at the level debug. */
  async #followVote(told: ToldLie): Promise<void> {
    const { replica: liar, height } = told;
    await setTimeout(HEAD_START_MS);
    this.#headStart.end();
    const known = truthy(await this.#decisionsAt(height)).filter((each) => each.height === height && each.voters.length > 0);
    if (told.block !== "replaced") {
      told.acceptedBy = idsOf(known.filter(({ voters }) => voters.includes(liar)));
      told.droppedBy = idsOf(known.filter(({ voters }) => !voters.includes(liar)));
      this.#judge(told);
    }
    this.#prepareVote(liar);
  }

  /** Waits until each honest replica that works has decided this height, or a later one. Null if it hasn't in time. */
  #decisionsAt(height: number) {
    const { connected, history } = this.#host;
    const honest = connected.filter(({ node, takesRequests }) => takesRequests && !history.liars.includes(node.id));
    const deadline = performance.now() + DECISION_MS;
    async function decisionOf({ node, reader }: NodeProcess) {
      for (; performance.now() < deadline; await setTimeout(POLL_MS)) {
        const decision = await reader.call("lastDecision", [], DECISION_MS).catch(() => null);
        if (decision !== null && decision.height >= height) return { replica: node.id, ...decision };
      }
      return null;
    }
    return honest.length === 0 ? Promise.resolve([null]) : Promise.all(honest.map(decisionOf));
  }

  #judge(told: ToldLie): void {
    const { replica, lie, height, isExact, mustBeRefused } = told;
    if (mustBeRefused && fateOf(told) === "dropped") this.#host.record({ kind: "challenged", lie });
    if (!mustBeRefused || !wasAgreedTo(told)) return;
    this.#host.record({ kind: "unrefused", replica, lie, height, isExact, what: `${toldText(told)}; ${fateText(told)}` });
  }
}
