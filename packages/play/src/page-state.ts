import type { BehaviourInfo } from "@bft/lies";
import type { Order } from "@bft/sim/interactive";
import type { Playback } from "./playback.ts";
import { draw } from "./screen.tsx";

/** The state of a page on which people can disrupt a cluster. */
export abstract class PageState {
  /** The replica whose menu is open. */
  chosen: number | null = null;
  isCutting = false;
  abstract draft: string;
  notice = "";
  abstract readonly playback: Playback | null;
  /** The lies that the reader can choose. The first one is the default. */
  abstract readonly lies: readonly BehaviourInfo[];
  abstract readonly isCut: boolean;
  /** False while the page offers only the next step of a story. */
  abstract readonly isFree: boolean;
  /** The replica that the story asks the reader to change next. */
  abstract readonly wanted: number | undefined;

  set(change: Partial<Pick<PageState, "chosen" | "isCutting" | "draft" | "notice">>): void {
    Object.assign(this, change);
    draw();
  }

  abstract order(order: Order): void;

  cut(group: readonly number[]): void {
    this.order({ kind: "partition", groups: [group] });
  }

  /** If the draft is a name, returns the operation that books the seat for that person. */
  bookingIn(_draft: string): string | null {
    return null;
  }

  submit(client = 0): void {
    const text = this.draft.trim();
    if (text !== "") this.order({ kind: "submit", client, operations: [this.bookingIn(text) ?? text] });
  }

  /** Returns false if the key does nothing. */
  press(key: string): boolean {
    if (/^\d$/.test(key) && this.playback?.run.replicas.includes(Number(key))) this.set({ chosen: Number(key) });
    else if (key === "Escape" && (this.chosen !== null || this.isCutting)) this.set({ chosen: null, isCutting: false });
    else if (key === "b") this.submit();
    else if (key === "c") this.set({ isCutting: true, chosen: null });
    else return false;
    return true;
  }
}
