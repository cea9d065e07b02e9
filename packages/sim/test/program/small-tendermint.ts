import { getOrCreate } from "@bft/core";
import type { Program } from "@bft/sim/program";

export type Mistake =
  | "any polka unlocks"
  | "keeps its first lock"
  | "believes the valid round"
  | "forgets its lock in a crash"
  | "saves no prevote"
  | "saves no precommit"
  | "saves after it sends"
  | "takes no lock if the proposal was late";

type Step = "proposal" | "prevote" | "precommit";
/** A value is a nonce and the requests, joined by "|". A vote without one is for nil. */
type Body = Readonly<{ type: Step; height: number; round: number; vote?: string | undefined; validRound?: number }>;
type Heard = Body & { readonly from: number };
type Held = Readonly<{ value?: string; round: number }>;

const TIMEOUT_MS = 200;
const NONE: Held = { round: -1 };

/**
 * An engine like Tendermint, whose rounds end by votes for nil. It has no gossip, so it can stall if a message is lost,
 * or if a liar speaks only to some.
 */
export class SmallTendermint implements Program {
  readonly #mistake: Mistake | undefined;
  #cluster = { id: 0, n: 1, f: 0, seed: 0 };
  #state = { height: 1, round: 0, step: "proposal" as Step, locked: NONE, valid: NONE };
  #pool: readonly string[] = [];
  #actions: object[] = [];
  #proposals: Heard[] = [];
  readonly #senders = new Map<string, Set<number>>();
  /** The latest timer that has ended a step. */
  #expired = "";
  readonly #timers = new Set<string>();

  constructor(mistake?: Mistake) {
    this.#mistake = mistake;
  }

  ask(text: string): string {
    const line = JSON.parse(text);
    [this.#actions, this.#pool] = [[], line.pool ?? []];
    if (line.type === "lie") return JSON.stringify(liesAbout(line.body).map((body) => ({ do: "send", to: line.to, body })));
    if (line.type === "init") {
      const lies = { "false-round": "proposes another value, as if it had had a polka in the last round" };
      this.#actions.push({ do: "declare", tolerates: "lies", uses: ["pool", "blocks"], signs: true, lies });
      this.#cluster = line;
      const height = (line.decided?.height ?? 0) + 1;
      if (line.saved?.height !== height) this.#begin(height);
      else this.#state = { ...line.saved, ...(this.#mistake === "forgets its lock in a crash" && { locked: NONE }) };
      this.#wait("proposal");
    }
    if (line.type === "block") this.#decide(line.value);
    if (line.type === "timer") this.#timeOut(line.name);
    if (line.type === "message") this.#hear({ ...line.body, from: line.from });
    this.#advance();
    return JSON.stringify(this.#actions);
  }

  end(): void {}

  #begin(height: number): void {
    this.#state = { height, round: 0, step: "proposal", locked: NONE, valid: NONE };
    this.#proposals = this.#proposals.filter((each) => each.height >= height);
    this.#enter(0);
  }

  #enter(round: number): void {
    const { id, n, seed } = this.#cluster;
    const { height, valid } = Object.assign(this.#state, { round, step: "proposal" });
    this.#actions.push({ do: "round", height, round });
    this.#wait("proposal");
    const fresh = [`${seed}.${height}.${round}`, ...this.#pool.slice(0, 5)].join("|");
    if ((height + round) % n === id) this.#say("proposal", valid.value ?? fresh);
  }

  #say(type: Step, vote?: string): void {
    const { height, round, valid } = Object.assign(this.#state, { step: type });
    const body = { type, height, round, vote, ...(type === "proposal" && { validRound: valid.round }) };
    const saves = this.#mistake === `saves no ${type}` ? [] : [{ do: "save", state: { ...this.#state } }];
    const send = { do: "send", to: "all", body };
    this.#actions.push(...(this.#mistake === "saves after it sends" ? [send, ...saves] : [...saves, send]));
  }

  #wait(step: Step): void {
    const { height, round } = this.#state;
    const name = `${step} ${height} ${round}`;
    if (!this.#timers.has(name)) this.#actions.push({ do: "timer", name, ms: TIMEOUT_MS + 50 * round });
    this.#timers.add(name);
  }

  #timeOut(name: string): void {
    const { height, round, step } = this.#state;
    if (name === `precommit ${height} ${round}`) return this.#enter(round + 1);
    if (name !== `${step} ${height} ${round}`) return;
    this.#expired = name;
    this.#say(step === "proposal" ? "prevote" : "precommit");
  }

  #decide(value: string): void {
    this.#actions.push({ do: "decide", height: this.#state.height, value, requests: value.split("|").slice(1) });
    this.#begin(this.#state.height + 1);
  }

  #hear(heard: Heard): void {
    const { type, height, round, vote, from } = heard;
    if (type === "proposal") this.#proposals.push(heard);
    for (const part of [{ round }, { type, round }, { type, round, vote }])
      getOrCreate(this.#senders, keyOf(height, part), () => new Set()).add(from);
    if (height === this.#state.height && round > this.#state.round && this.#count({ round }) > this.#cluster.f)
      this.#enter(round);
  }

  #count(wanted: Partial<Body>): number {
    return this.#senders.get(keyOf(this.#state.height, wanted))?.size ?? 0;
  }

  #isQuorum(wanted: Partial<Body>): boolean {
    return this.#count(wanted) >= this.#cluster.n - this.#cluster.f;
  }

  #advance(): void {
    const state = this.#state;
    const { n } = this.#cluster;
    for (const { height, round, from, vote = "", validRound = -1 } of this.#proposals) {
      if (height !== state.height || from !== (height + round) % n) continue;
      if (this.#isQuorum({ type: "precommit", vote, round })) return this.#decide(vote);
      if (round !== state.round) continue;
      if (state.step === "proposal") this.#prevote(vote, validRound);
      if (state.step !== "proposal" && this.#isQuorum({ type: "prevote", round, vote })) this.#onPolka(vote);
    }
    const { round } = state;
    if (state.step === "prevote" && this.#isQuorum({ type: "prevote", round, vote: undefined })) this.#say("precommit");
    if (state.step === "prevote" && this.#isQuorum({ type: "prevote", round })) this.#wait("prevote");
    if (this.#isQuorum({ type: "precommit", round })) this.#wait("precommit");
  }

  #prevote(value: string, validRound: number): void {
    const { locked, round } = this.#state;
    const mistake = this.#mistake;
    const hasPolka = validRound < round && this.#isQuorum({ type: "prevote", round: validRound, vote: value });
    if (validRound >= 0 && !hasPolka && mistake !== "believes the valid round") return;
    const isUnlocked = locked.round <= validRound || (hasPolka && mistake === "any polka unlocks");
    this.#say("prevote", isUnlocked || locked.value === value ? value : undefined);
  }

  #onPolka(value: string): void {
    const state = this.#state;
    const { height, round, locked } = state;
    state.valid = { value, round };
    if (state.step !== "prevote") return;
    const keepsFirst = this.#mistake === "keeps its first lock" && locked.round >= 0;
    const isLate = this.#mistake === "takes no lock if the proposal was late" && this.#expired === `proposal ${height} ${round}`;
    if (isLate) return this.#say("precommit", value);
    if (!keepsFirst) state.locked = state.valid;
    this.#actions.push({ do: "lock", height, ...state.locked });
    this.#say("precommit", value);
  }
}

function keyOf(height: number, part: Partial<Body>): string {
  return `${height} ${part.type} ${part.round} ${"vote" in part ? part.vote : "any"}`;
}

function liesAbout({ type, height, round }: Body): readonly Body[] {
  if (type !== "proposal") return [];
  const about = { height, round, vote: `lie.${round}` };
  return [{ type, ...about, validRound: round - 1 }, ...(["prevote", "precommit"] as const).map((type) => ({ type, ...about }))];
}
