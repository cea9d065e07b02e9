import { stripVTControlCharacters } from "node:util";

// CometBFT tells nobody that its application has refused something, but it logs that. The patterns fit its own two
// formats and those of the Cosmos SDK.

const PROPOSAL = /received proposal/;
const PROPOSAL_FIELDS = /Proposal\{(\d+)\/(\d+) \(\S+, (-?\d+)\)/;
const PROPOSAL_FIELDS_IN_JSON = /"height":(\d+),"round":(\d+),"pol_round":(-?\d+)/;
const PROPOSER = /\bproposer\W{1,3}([\dA-F]{40})\b/;
const REFUSED_PROPOSAL = /state machine rejected a proposed block/;
const INVALID_BLOCK = /consensus deems this block invalid/;
const REFUSED_EXTENSION = /vote has invalid extension|failed attempting to add vote.*invalid vote extension/;

/** A proposal of a new block. `proposer` is the address of its validator. */
export type LoggedProposal = Readonly<{ height: number; round: number; proposer: string }>;

/** What one line of a validator's log says about the others. */
export type LoggedEvent = Readonly<
  | ({ kind: "proposal" | "refused proposal" | "invalid block" } & LoggedProposal)
  | { kind: "refused extension"; height: number }
  | { kind: "unmatched refusal"; height: number }
>;

/** Follows the log of one validator. A refusal doesn't name the proposer, so the proposal's own line must. */
export class RefusalReader {
  #height = 0;
  #round = 0;
  /** Null if the latest proposal repeats the block of an earlier round, which its proposer need not have made. */
  #latest: LoggedProposal | null = null;

  read(coloured: string): LoggedEvent | null {
    const line = stripVTControlCharacters(coloured);
    if (PROPOSAL.test(line)) return this.#readProposal(line);
    if (REFUSED_EXTENSION.test(line)) return { kind: "refused extension", height: this.#height };
    const isRefusal = REFUSED_PROPOSAL.test(line);
    if (!(isRefusal || INVALID_BLOCK.test(line))) return null;
    const height = numberIn(line, "height");
    // Refusals have the level `error`, but proposals only `info`.
    if (height !== this.#height || numberIn(line, "round") !== this.#round)
      return isRefusal ? { kind: "unmatched refusal", height } : null;
    return this.#latest && { kind: isRefusal ? "refused proposal" : "invalid block", ...this.#latest };
  }

  #readProposal(line: string): LoggedEvent | null {
    const [, height, round, earlierRound] = PROPOSAL_FIELDS.exec(line) ?? PROPOSAL_FIELDS_IN_JSON.exec(line) ?? [];
    const proposer = PROPOSER.exec(line)?.[1];
    if (height === undefined || proposer === undefined) return null;
    this.#height = Number(height);
    this.#round = Number(round);
    this.#latest = earlierRound === "-1" ? { height: this.#height, round: Number(round), proposer } : null;
    return this.#latest && { kind: "proposal", ...this.#latest };
  }
}

function numberIn(line: string, name: string): number {
  return Number(new RegExp(`\\b${name}\\W{1,3}(\\d+)`).exec(line)?.[1]);
}
