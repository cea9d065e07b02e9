import type { MessageCopy } from "../messages/fates.ts";
import type { ReadEvent } from "./selection.ts";

/**
 * A chart shows only the first copy of a message from each sender to each receiver.
 * If a link fault or a crash has blocked that copy, it also shows the first one that can arrive.
 */
export class RepeatFilter {
  readonly #shown = new WeakSet<MessageCopy>();
  readonly #seen = new Set<string>();
  repeats = 0;

  /** The event without the copies that only repeat others. Null if nothing is left. */
  newPartOf(event: ReadEvent): ReadEvent | null {
    const { copies = [] } = event;
    if (event.kind === "sent" || event.kind === "relayed") {
      const areNew = copies.map((copy) => this.#isNewSending(copy));
      const to = event.to.filter((_, index) => areNew[index]);
      this.repeats += event.to.length - to.length;
      return to.length === 0 && event.to.length > 0 ? null : { ...event, to, copies: copies.filter((_, index) => areNew[index]) };
    }
    if (event.kind === "replied" && !isNew(this.#seen, `replied ${event.id}`)) {
      this.repeats += 1;
      return null;
    }
    const [copy] = copies;
    if (copy === undefined || (event.kind !== "took" && event.kind !== "dropped")) return event;
    const isFirstArrival = isNew(this.#seen, `arrived ${copy.id} ${copy.to}`);
    if (event.kind === "dropped")
      return this.#shown.has(copy.continues ?? copy) || this.#shown.has(copy) || isFirstArrival ? event : null;
    if (!isNew(this.#seen, `took ${linkOf(copy)}`)) return null;
    this.#shown.add(copy);
    return event;
  }

  #isNewSending(copy: MessageCopy): boolean {
    const link = linkOf(copy);
    const isShown =
      copy.obstacle === null
        ? isNew(this.#seen, `sent ${link}`)
        : !this.#seen.has(`sent ${link}`) && isNew(this.#seen, `blocked ${link}`);
    if (isShown) this.#shown.add(copy);
    return isShown;
  }
}

function linkOf({ id, from, to }: MessageCopy): string {
  return `${id} ${from} ${to}`;
}

export function isNew(seen: Set<string>, name: string): boolean {
  const { size } = seen;
  return seen.add(name).size > size;
}
