import { areAlike, enoughOf, type Filter, serves, type Tally } from "@bft/core";
import { Certificate, type Envelope, type Fields, type Message } from "./envelopes.ts";
import type { NodeState } from "./node-state.ts";
import type { Setting } from "./setting.ts";

const NONE: readonly never[] = [];
const NOBODY: ReadonlyMap<number, Message> = new Map();

/** The messages that a node has heard, and the certificates that it has formed from them. They stay in its state. */
export class NodeMessages {
  readonly #setting: Setting;
  readonly #state: Pick<NodeState, "heard" | "arrivals" | "formed">;

  constructor(setting: Setting, state: NodeState) {
    this.#setting = setting;
    this.#state = state;
  }

  add(envelope: Envelope): void {
    const state = this.#state;
    const { kind } = envelope.message;
    const heard = { ...state.heard };
    heard[kind] = [...(heard[kind] ?? NONE), envelope];
    state.heard = heard;
    if (!this.#setting.kinds.ofSlots.includes(kind)) state.arrivals = [...state.arrivals, envelope];
  }

  /** The latest message of each sender that has these fields. */
  find(fields: Fields, names: readonly string[]): ReadonlyMap<number, Message> {
    const { kind } = fields;
    const { arrivals, heard } = this.#state;
    const matching = this.#matching(kind === undefined ? arrivals : (heard[kind as string] ?? NONE), names, fields);
    if (matching.length === 0) return NOBODY;
    const found = new Map<number, Message>();
    for (const { from, message } of matching) found.set(from, message);
    return found;
  }

  /**
   * The rules spend most of their time here. An envelope's view and number are quicker to read than a field by its
   * name.
   */
  #matching(envelopes: readonly Envelope[], names: readonly string[], fields: Fields): readonly Envelope[] {
    if (envelopes.length === 0) return envelopes;
    const { viewField, seqField } = this.#setting;
    let view: unknown;
    let seq: unknown;
    const others: string[] = [];
    for (const name of names) {
      if (name === "kind") continue;
      const value = fields[name];
      if (name === viewField && typeof value === "number") view = value;
      else if (name === seqField && typeof value === "number") seq = value;
      else others.push(name);
    }
    const found: Envelope[] = [];
    for (const envelope of envelopes) {
      if ((view !== undefined && envelope.namedView !== view) || (seq !== undefined && envelope.seq !== seq)) continue;
      if (others.length === 0 || areAlike(others, envelope.message, fields)) found.push(envelope);
    }
    return found;
  }

  formed(tally: Tally, fields: Fields, isUsable?: Filter): Certificate | null {
    for (const certificate of this.#state.formed)
      if (Certificate.tallyOf(certificate) === tally && serves(certificate, tally, fields, isUsable)) return certificate;
    return null;
  }

  /** As many votes as a certificate needs, or null. */
  votesFor(tally: Tally, fields: Fields, isUsable?: Filter): readonly Envelope[] | null {
    const votes = this.#state.heard[tally.of] ?? NONE;
    if (tally.stakes === undefined && votes.length < tally.needed) return null;
    return enoughOf(this.#matching(votes, tally.same, fields), tally, isUsable);
  }

  form(tally: Tally, fields: Fields, isUsable?: Filter): Certificate | null {
    const known = this.formed(tally, fields, isUsable);
    if (known !== null) return known;
    const votes = this.votesFor(tally, fields, isUsable);
    if (votes === null) return null;
    const certificate = new Certificate(tally, fields, votes);
    this.#state.formed = [...this.#state.formed, certificate];
    return certificate;
  }
}
