import { isObject, range } from "@bft/core";
import type { Passage } from "@bft/core/classics";
import { passageKey } from "@bft/observe/picture";
import { store, storedList } from "../storage.ts";
import { Game } from "./game.ts";
import type { Level } from "./levels.ts";
import { ATTACK, RETREAT } from "./moves.ts";

const SHOW_ME = "show me";

/** A game that survives a reload. The browser keeps the student's clicks, and a new game repeats them. */
export class KeptGame extends Game {
  #clicks: readonly unknown[] = [];

  constructor(level: Level) {
    super(level);
    for (const click of storedList(this.#key)) this.#repeat(click);
  }

  get #key(): string {
    return `traitor ${this.level.title}`;
  }

  override become(traitor: number, order = this.order): void {
    super.become(traitor, order);
    this.#keep([{ traitor, order }]);
  }

  override change(turn: Passage): void {
    super.change(turn);
    this.#keep([...this.#clicks, passageKey(turn)]);
  }

  override showMe(): void {
    super.showMe();
    // The search's attack replaces all earlier clicks.
    if (this.isShown) this.#keep([SHOW_ME]);
  }

  #keep(clicks: readonly unknown[]): void {
    this.#clicks = clicks;
    store(this.#key, clicks);
  }

  #repeat(click: unknown): void {
    if (click === SHOW_ME) return this.showMe();
    const turn = this.turns.find((each) => passageKey(each) === click);
    if (turn !== undefined) return this.change(turn);
    if (!isObject(click)) return;
    const traitor = range(this.level.generals).find((id) => id === click["traitor"]);
    if (traitor !== undefined) this.become(traitor, click["order"] === RETREAT ? RETREAT : ATTACK);
  }
}
