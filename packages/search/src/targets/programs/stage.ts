import type { Crossing } from "@bft/sim";
import type { Journal, LieDraft, Topic } from "@bft/sim/program";
import type { Strategy } from "../../driver/strategy.ts";
import type { Clocks } from "./clocks.ts";
import type { Inventor } from "./inventor.ts";
import type { Script } from "./script.ts";
import type { Setting } from "./setting.ts";
import type { Sight } from "./sight.ts";

/** What an adversary needs from its run. */
export interface Stage {
  readonly setting: Setting;
  readonly sight: Sight;
  readonly script: Script;
  readonly clocks: Clocks;
  readonly journal: Journal;
  readonly inventor: Inventor;
  strategyFor(round: string): Strategy;
  /** A correct replica has taken a step in its round. */
  onProgress(): void;
  /** More correct replicas have entered a round than a quorum can do without. */
  onRound(round: string): void;
}

/** What a run needs from its adversary. */
export interface Opponent {
  /** The messages that have not arrived. */
  readonly stopped: readonly Crossing[];
  stops(crossing: Crossing): boolean;
  /** The lies about one of a liar's messages. A cue holds for the whole run, so the first answer must stay. */
  cuesFor(replica: number, topic: Topic, draft?: LieDraft): readonly string[];
  /** Stops nothing from now on. */
  end(deliversRest: boolean): void;
}

/** An adversary that lets the replicas' own timers drive the run. */
export interface ReactiveOpponent extends Opponent {
  /** Gives a stuck cluster some of the stopped messages. False if none is left. */
  relent(): boolean;
}
