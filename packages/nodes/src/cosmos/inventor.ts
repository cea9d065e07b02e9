import { orNull } from "@bft/basics/errors";
import type { Random } from "@bft/basics/random";
import { distinct, range } from "@bft/core";
import type { DescMethod } from "@bufbuild/protobuf";
import { CLIENT_ACCOUNTS } from "./accounts.ts";
import type { NodeClient, TxOutcome, UnsignedTx } from "./client.ts";
import { type KindCorpus, weighted } from "./corpus.ts";
import { Draft } from "./draft.ts";
import { signerFieldsOf } from "./forms.ts";
import type { LoadKnowledge } from "./knowledge.ts";
import { ChainMemory, type Thing } from "./memory.ts";
import { LOAD_RATES as RATES } from "./rates.ts";
import { isOwnModule, moduleOf, pathOf } from "./schema.ts";
import { type Example, varied } from "./script.ts";
import { type ChainMessage, factsIn } from "./sites.ts";
import { type Coin, Values } from "./values.ts";

// Invents the transactions of one chain. A random message nearly always fails, so the load lets a node simulate each
// one first, repairs it with the help of the error, and keeps what works as the model for later messages. Only a
// message that works gets an extreme value, because any other would be refused for its first mistake. The load gives up
// where a valid message needs a secret, a proof or a program; the user's examples lead there.

const BALANCES = "/cosmos.bank.v1beta1.Query/SpendableBalances";
const PAGE = { limit: "6", reverse: true };
/** A transaction gets more gas than its simulation has used, because other transactions change the state before it. */
const GAS = { factor: 1.5, extra: 150_000, unknown: 2_000_000, max: 25_000_000 };

/** The node that the load asks, and the latest block. */
export type Moment = Readonly<{ client: Pick<NodeClient, "query" | "simulate">; height: number; nowMs: number }>;

type Turn = Moment & Readonly<{ account: number; balances: readonly Coin[] }>;

export class Inventor {
  readonly #known: LoadKnowledge;
  readonly #random: Random;
  readonly #memory = new ChainMemory();
  #kinds: readonly KindCorpus[];
  /** In the module that it dwells on. */
  #failuresInRow = 0;
  readonly #theme: string | undefined;
  readonly #extremeShare: number;
  readonly #script: Example[];
  readonly #isFirst: boolean;
  /** The modules whose parameters and lists it has read. */
  readonly #surveyed = new Set<string>();
  readonly #sent = new Map<KindCorpus, number>();
  readonly #accepted: (readonly [KindCorpus, string])[] = [];

  /** @param isGentle for real nodes, whose progress is judged by the load: no extreme values, and no wished failures */
  constructor(known: LoadKnowledge, random: Random, isGentle = false) {
    const isFirst = known.chains++ === 0;
    const all = [...known.kinds.values()];
    const isLeftOut = ({ isBlamed }: KindCorpus) => !isFirst && random.chance(isBlamed ? RATES.blamedLeftOut : RATES.kindLeftOut);
    this.#known = known;
    this.#isFirst = isFirst;
    this.#random = random;
    this.#kinds = all.filter((kind) => !isLeftOut(kind));
    const preferred = all.filter(({ module }) => known.preferred.includes(module));
    const themes = preferred.length > 0 && random.chance(RATES.theme.isOwn) ? preferred : all;
    const weightOf = (kind: KindCorpus) => (preferred.includes(kind) ? kind.hope : Number(kind.isValid));
    this.#theme = isFirst ? undefined : weighted(random, themes, weightOf)?.module;
    this.#extremeShare = isGentle ? 0 : random.pick(RATES.extremes);
    this.#script = isFirst ? [...known.examples] : varied(known.examples, random);
  }

  /** An example counts on the ids of a new chain, so nothing is invented until all examples have had their blocks. */
  get hasExamples(): boolean {
    return this.#script.length > 0;
  }

  /** The first chain shows whether the examples work as they are, so no fault may come between them. */
  get hasPlainExamples(): boolean {
    return this.#isFirst && this.hasExamples;
  }

  /** The accounts that send before one block, if these clients do. */
  drawAccounts(clients: readonly number[]): readonly number[] {
    const hasOwn = this.#known.preferred.some(isOwnModule) && clients.length > 0;
    const { validators } = this.#known.chain.plan;
    const operators = hasOwn && this.#random.chance(RATES.operatorTurn) ? 1 + this.#random.below(validators) : 0;
    return distinct([
      ...clients.map((client) => client % CLIENT_ACCOUNTS),
      ...this.#random.sample(range(validators, CLIENT_ACCOUNTS), operators),
    ]);
  }

  async nextExample(moment: Moment): Promise<UnsignedTx | null> {
    const example = this.#script.shift();
    if (example === undefined) return null;
    const { source, account, isChanged } = example;
    const turn = await this.#turnOf(account, moment);
    // A module can have kept its periods, or have one in its code.
    const { short = example.messages } = example;
    const isSame = JSON.stringify(short) === JSON.stringify(example.messages);
    const mayBeShort = isSame || (await this.#try({ from: account, gas: GAS.unknown, messages: short }, turn)).error === null;
    const drafts = (mayBeShort ? short : example.messages).flatMap((message) => {
      const kind = this.#known.kinds.get(message["@type"]);
      return kind ? new Draft(kind, this.#valuesFor(turn, kind.module), message) : [];
    });
    const messages = drafts.map(({ message }) => message);
    const outcome = await moment.client.simulate({ from: account, gas: GAS.unknown, messages });
    const { exampleErrors } = this.#known;
    if (exampleErrors.get(source) !== null) exampleErrors.set(source, outcome.error);
    if (outcome.error === null || drafts.length === 1) for (const { kind, attempt } of drafts) kind.note(attempt, outcome);
    const plain = { from: account, gas: gasFor(outcome), messages };
    if (!isChanged || outcome.error !== null) return plain;
    const at = this.#random.below(drafts.length);
    return (await this.#withExtreme(plain, at, drafts[at] as Draft, turn)) ?? plain;
  }

  /** Null if the account has found nothing to send. */
  async nextTransaction(account: number, moment: Moment): Promise<UnsignedTx | null> {
    const random = this.#random;
    const turn = await this.#turnOf(account, moment);
    const wanted = random.pick(RATES.messagesPerTransaction);
    let tx: UnsignedTx = { from: account, gas: GAS.unknown, messages: [] };
    let [draft, failed]: (Draft | undefined)[] = [];
    let focus: Thing | undefined;
    for (let left = RATES.simulationsPerTurn; left > 0 && tx.messages.length < wanted; left--) {
      draft ??= await this.#drawDraft(turn, focus);
      if (draft === undefined) break;
      const { kind, message } = draft;
      if (kind.isRisky(message)) {
        draft = undefined;
        continue;
      }
      const outcome = await this.#try({ ...tx, messages: [...tx.messages, message] }, turn);
      this.#noteTrial(draft, outcome);
      if (outcome.error !== null) {
        failed = new Draft(kind, this.#valuesFor(turn, kind.module), message);
        if (random.chance(RATES.repair * kind.hope)) draft.repair(outcome.error);
        else draft = undefined;
        continue;
      }
      const plain = { ...tx, gas: gasFor(outcome), messages: [...tx.messages, message] };
      const isExtreme = random.chance(this.#extremeShare);
      tx = (isExtreme ? await this.#withExtreme(plain, tx.messages.length, draft, turn) : null) ?? plain;
      this.#sent.set(kind, (this.#sent.get(kind) ?? 0) + 1);
      if (kind.isRisky(tx.messages.at(-1) ?? message)) break;
      // The next message can be the same, or about the thing that this one has made.
      focus = [...factsIn(message), ...(outcome.facts.at(-1) ?? [])];
      if (!random.chance(RATES.repeat)) draft = undefined;
    }
    return this.#extremeShare > 0 ? this.#withFailure(tx, failed?.message) : tx.messages.length > 0 ? tx : null;
  }

  /** A block has executed the transaction. */
  noteExecuted({ messages }: UnsignedTx, { error, facts }: TxOutcome): void {
    for (const [index, message] of error === null ? messages.entries() : []) {
      const kind = this.#known.kinds.get(message["@type"]);
      if (kind) kind.succeeded += 1;
      this.#memory.noteMessage(moduleOf(message["@type"]), [...(facts[index] ?? []), ...factsIn(message)]);
    }
  }

  /** The chain has ended with a finding. */
  noteBreak(): void {
    for (const [kind, name] of this.#accepted) kind.noteExtreme(name, "breaks");
  }

  #noteTrial({ kind, attempt }: Draft, outcome: TxOutcome): void {
    kind.note(attempt, outcome);
    if (outcome.error !== null) this.#memory.noteFailure(kind.module, factsIn(attempt.message), outcome.error);
    if (kind.module === this.#theme) this.#failuresInRow = outcome.error === null ? 0 : this.#failuresInRow + 1;
    if (this.#failuresInRow >= RATES.failuresWithout) this.#kinds = [...this.#known.kinds.values()];
  }

  /** Tries a few extreme values in one message of a valid transaction. Null if the chain refuses them all. */
  async #withExtreme(valid: UnsignedTx, index: number, { kind, message }: Draft, turn: Turn): Promise<UnsignedTx | null> {
    for (const _ of range(RATES.extremesPerMessage)) {
      const draft = new Draft(kind, this.#valuesFor(turn, kind.module), message);
      draft.makeExtreme();
      if (this.#random.chance(RATES.secondExtreme)) draft.makeExtreme();
      const tx = { ...valid, messages: valid.messages.with(index, draft.message) };
      const isRisky = kind.isRisky(draft.message) && this.#isEncodable(tx);
      const outcome = isRisky ? { error: null, gas: GAS.unknown, facts: [] } : await this.#try(tx, turn);
      // Of two values, either can be the reason for a refusal.
      const judged = outcome.error === null || draft.extremes.length === 1 ? draft.extremes : [];
      for (const name of judged) kind.noteExtreme(name, outcome.error === null ? "accepted" : "refused");
      if (outcome.error !== null) continue;
      this.#accepted.push(...judged.map((name) => [kind, name] as const));
      return { ...tx, gas: gasFor(outcome) };
    }
    return null;
  }

  #withFailure(tx: UnsignedTx, failed: ChainMessage | undefined): UnsignedTx | null {
    const random = this.#random;
    const isEmpty = tx.messages.length === 0;
    const longer = failed && { ...tx, messages: [...tx.messages, failed] };
    if (longer && this.#isEncodable(longer) && random.chance(isEmpty ? RATES.sendFailure : RATES.failAtEnd)) return longer;
    if (isEmpty) return null;
    const needed = (tx.gas - GAS.extra) / GAS.factor;
    return random.chance(RATES.runOutOfGas) ? { ...tx, gas: Math.floor(needed * (0.6 + 0.4 * random.next())) } : tx;
  }

  /** A value from the chain or from an example need not fit the field that gets it. */
  #isEncodable({ messages }: UnsignedTx): boolean {
    return orNull(() => messages.map((message) => this.#known.chain.encode(message))) !== null;
  }

  async #try(tx: UnsignedTx, { client }: Turn): Promise<TxOutcome> {
    return this.#isEncodable(tx) ? client.simulate(tx) : { error: "bft could not encode the message", gas: 0, facts: [] };
  }

  async #turnOf(account: number, moment: Moment): Promise<Turn> {
    const { addresses, schema } = this.#known.chain;
    const { balances = [] } = (await moment.client.query(schema.queryAt(BALANCES), { address: addresses[account] ?? "" })) ?? {};
    return { ...moment, account, balances: balances as Coin[] };
  }

  /** The operators sign only for the chain's own modules. Otherwise, they would unbond, or vote for a halt. */
  async #drawDraft(turn: Turn, focus: Thing | undefined): Promise<Draft | undefined> {
    const random = this.#random;
    const allowed = this.#kinds.filter(({ module }) => turn.account < CLIENT_ACCOUNTS || isOwnModule(module));
    const themes = this.#theme === undefined ? this.#known.preferred : [this.#theme];
    const ofTheme = random.chance(RATES.theme.share) ? allowed.filter(({ module }) => themes.includes(module)) : [];
    const weightOf = (kind: KindCorpus) => (kind.wasTried ? kind.hope : 10) / Math.sqrt(1 + (this.#sent.get(kind) ?? 0));
    const kind = weighted(random, ofTheme.length > 0 ? ofTheme : allowed, weightOf);
    if (kind === undefined) return undefined;
    await this.#look(turn, kind.module);
    const [address = "", role] = [this.#known.chain.addresses[turn.account], signerFieldsOf(kind.type)[0]?.name];
    const thing =
      focus && random.chance(RATES.focus.justMade) ? focus : this.#memory.drawFocus(random, kind.module, address, role);
    return Draft.draw(kind, this.#valuesFor(turn, kind.module, thing));
  }

  /** At first, it asks all queries of the module that need no argument. Later, it asks one now and then. */
  async #look(turn: Turn, module: string): Promise<void> {
    const { chain, emptyAnswers } = this.#known;
    const queries = chain.schema.queries.get(module) ?? [];
    const isPlain = ({ input }: DescMethod) => input.fields.every(({ name }) => name === "pagination");
    const usefulness = (query: DescMethod) => 1 / (1 + (emptyAnswers.get(pathOf(query)) ?? 0));
    const drawn = this.#random.chance(RATES.queryPerMessage) ? (weighted(this.#random, queries, usefulness) ?? []) : [];
    const asked = this.#surveyed.has(module) ? [drawn].flat() : queries.filter(isPlain);
    this.#surveyed.add(module);
    for (const query of asked) {
      const input = this.#valuesFor(turn, module).message(query.input);
      if (query.input.field["pagination"]) input["pagination"] = PAGE;
      const isEncodable = orNull(() => chain.codec.encode(query.input, input)) !== null;
      const answer = isEncodable ? await turn.client.query(query, input) : null;
      const isEmpty = answer === null || factsIn({ ...answer, pagination: null }).length === 0;
      emptyAnswers.set(pathOf(query), isEmpty ? (emptyAnswers.get(pathOf(query)) ?? 0) + 1 : 0);
      if (answer !== null) this.#memory.noteAnswer(module, input, answer);
    }
  }

  #valuesFor({ account, balances, height, nowMs }: Turn, module: string, focus?: Thing): Values {
    const [random, memory] = [this.#random, this.#memory];
    const { chain, shared, leftOut } = this.#known;
    return new Values({
      ...{ chain, memory, random, account, balances, height, nowMs, module, leftOut },
      focus: focus ?? memory.drawFocus(random, module, chain.addresses[account] ?? ""),
      shared: shared.get(module) ?? new Set(),
      drawValid: () => random.pick(this.#kinds.filter(({ isValid }) => isValid))?.drawValid(random)?.message,
    });
  }
}

function gasFor({ error, gas }: TxOutcome): number {
  return error === null ? Math.min(GAS.max, Math.ceil(gas * GAS.factor) + GAS.extra) : GAS.unknown;
}
