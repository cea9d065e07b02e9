import { ascending, capital, groupBy, idList, messageIdOf, without } from "@bft/core";
import type { Action } from "@bft/sim";
import { type CertificateVotes, certificatesIn } from "../recording/certificates.ts";
import { type Compiled, isScripted } from "./compile.ts";
import { isLost, outcomeOf } from "./fates.ts";
import { type BoardMove, covers, type MessageSlot } from "./moves.ts";
import type { Chip, Click } from "./picture.ts";
import type { BoardMessage, BoardRun } from "./run.ts";
import type { CellArrival, CellCount } from "./tally.ts";
import { aliasOf } from "./thresholds.ts";

/** Draws single messages, and knows which move has caused what. */
export class Chips {
  readonly #run: BoardRun;
  readonly #moves: readonly BoardMove[];
  /** How to take back each lie, by its receiver and id. */
  readonly #lies = new Map<string, Click>();
  /** By sender, view and kind. */
  readonly #sent: ReadonlyMap<string, readonly BoardMessage[]>;

  constructor(run: BoardRun, lines: readonly Action[], moves: readonly BoardMove[], { outcomes }: Compiled) {
    this.#run = run;
    this.#moves = moves;
    this.#sent = groupBy(run.shown, ({ letter, saying }) => `${letter.from} ${saying.view} ${saying.kind}`);
    for (const [action, signed] of run.recording.world?.scripted.told ?? []) {
      const line = lines.indexOf(action as Action);
      const index = moves.findIndex((move) => outcomes.get(move) === action);
      const key = `${action.receiver} ${messageIdOf(signed)}`;
      if (line >= 0) this.#lies.set(key, { add: { kind: "omit", line } });
      else if (index >= 0) this.#lies.set(key, { remove: index });
    }
  }

  /** @param count that of the message's cell, if the cell has slots */
  chipOf({ shown, outcome: { fate, how, why, isInTime } }: CellArrival, to: number, count: CellCount | null): Chip {
    const { letter, saying } = shown;
    const { from } = letter;
    const run = this.#run;
    const isLie = run.liars.includes(from);
    const digest = run.batches.about(saying);
    const [votes] = certificatesIn(saying.details);
    const fields = Object.entries(saying.details).map(([field, value]) => `${field}: ${run.batches.textOf(value)}`);
    const says = run.says(saying);
    const alias = aliasOf(shown);
    const route = `${alias === null ? "" : `in the name of ${alias} `}from ${isLie ? "liar " : ""}${from} to ${to}`;
    const click = from === to ? null : this.#clickOn(shown, to, fate);
    const receivers = ascending(without([...letter.to], from));
    const isForFew = from === to && !letter.isBroadcast && receivers.length > 0 && receivers.length < run.plan.replicas - 1;
    return {
      from,
      batch: digest === null ? null : run.batches.indexOf(digest),
      isLie,
      alias,
      unsignedName: run.unsignedNameIn(shown, to),
      fate,
      isInTime,
      isCounted: count?.counted.has(shown) === true,
      why: count?.excuses.get(shown) ?? why,
      isReport: digest !== null && saying.digest === null,
      sentTo: isForFew ? receivers : null,
      carries: votes === undefined || digest !== null ? null : votesText(votes),
      text: from === to ? `Replica ${from} sends its ${says}.` : `${capital(says)} ${route}${how}.`,
      fields: fields.join(", "),
      click,
      others: this.#othersChangedBy(click, shown),
    };
  }

  #clickOn({ letter }: BoardMessage, to: number, fate: Chip["fate"]): Click | null {
    const lie = this.#lies.get(`${to} ${messageIdOf(letter.signed)}`);
    if (lie !== undefined) return lie;
    if (letter.tick > this.#run.healed) return null;
    const slot = this.#run.slots.slotOf(letter.signed, to);
    const index = this.#moves.findIndex((move) => (move.kind === "lose" || move.kind === "deliver") && this.#changes(move, slot));
    if (index >= 0) return { remove: index };
    if (!isLost(fate)) return { add: { kind: "lose", ...slot } };
    // Outside a script, the move takes back a line that loses the forwards of all certificates.
    const { certificate, ...all } = slot;
    return { add: { kind: "deliver", ...(isScripted(this.#run.plan) ? slot : all) } };
  }

  /** Outside a script, one line loses a vote and a later one for nil. */
  #changes(move: MessageSlot, slot: MessageSlot): boolean {
    const withoutNil = ({ isNil, ...rest }: MessageSlot) => rest;
    return isScripted(this.#run.plan) ? covers(move, slot) : covers(withoutNil(move), withoutNil(slot));
  }

  #othersChangedBy(click: Click | null, shown: BoardMessage): number {
    const move = click !== null && "add" in click ? click.add : null;
    if (move?.kind !== "lose" && move?.kind !== "deliver") return 0;
    const { slots, healed } = this.#run;
    const onLink = this.#sent.get(`${move.from} ${move.view} ${move.message}`) ?? [];
    const others = onLink.filter((each) => each !== shown && each.letter.to.has(move.to) && each.letter.tick <= healed);
    const isChanged = (each: BoardMessage) => isLost(outcomeOf(this.#run, each, move.to).fate) === (move.kind === "deliver");
    return others.filter((each) => this.#changes(move, slots.slotOf(each.letter.signed, move.to)) && isChanged(each)).length;
  }
}

function votesText({ kind, signers }: CertificateVotes): string {
  return `the ${kind}${signers.length === 1 ? "" : "s"} of ${idList(ascending(signers))}`;
}
