import type { MessageTable } from "@bft/core";
import { FieldCounts, type MessageField } from "../../driver/field-counts.ts";
import { areEqual, type Message } from "../plain/envelopes.ts";
import { declaredFields, valuesAt } from "../plain/false-fields/paths.ts";

/** Counts the fields in which the messages of a DAG's liars differ from what their rules have said. */
export class FieldLies {
  readonly counts = new FieldCounts();
  readonly #table: MessageTable;
  readonly #underway = new WeakMap<Message, readonly MessageField[]>();

  constructor(table: MessageTable) {
    this.#table = table;
    this.counts.declare(declaredFields(table, table.keys()));
  }

  noteChanged(truth: Message, lie: Message): void {
    const fields = declaredFields(this.#table, [truth.kind]);
    const changed = fields.filter(({ path }) => !areEqual(valuesAt(truth, path), valuesAt(lie, path)));
    for (const field of changed) this.counts.note("changed", field);
    this.#underway.set(lie, changed);
  }

  /** All replicas have the same `accepts`, so a lie that fails there needn't be sent. */
  noteRefused(truth: Message, lie: Message): void {
    this.noteChanged(truth, lie);
    this.noteReceived(lie);
  }

  /** Call this when a liar's message reaches a correct replica. */
  noteReceived(message: Message): void {
    for (const field of this.#underway.get(message) ?? []) this.counts.note("received", field);
    this.#underway.delete(message);
  }
}
