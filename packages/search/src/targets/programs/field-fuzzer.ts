// The adversary for missing checks. Most crashes and stalls from false messages need one lie and no special schedule.
// So its liars run only once, and its network delivers nearly everything, which makes runs short. Some rounds lose
// their proposal, because the liars can change round changes and their proofs only if such messages occur.
import { type LieDraft, SUPPORT, type Topic } from "@bft/sim/program";
import type { Strategy } from "../../driver/strategy.ts";
import { type Intercepted, Interceptor } from "./interceptor.ts";

export class FieldFuzzer extends Interceptor {
  get #tuning() {
    return this.stage.setting.tuning.programs.fuzzer;
  }

  protected holds({ from, to, type, height, round, phase, isLie, strategy }: Intercepted): boolean {
    const { correct, attack } = this.stage.setting;
    const happens = (name: "failedRound" | "oneVictim" | "noTruth") => strategy.choice(name).chance(this.#tuning[name]);
    if (correct.includes(from)) return phase === 0 && happens("failedRound");
    if (attack === "lasting-lie") return false;
    const isVictim = !happens("oneVictim") || to === strategy.choice("victim").pick(correct);
    if (isLie) return !isVictim;
    const isReplaced = this.cues.some((cue) => cue.message === type && cue.height === height && cue.round === round);
    return isVictim && isReplaced && happens("noTruth");
  }

  protected liesAbout({ type, height, round }: Topic, draft: LieDraft, strategy: Strategy): readonly string[] {
    const { inventor, setting } = this.stage;
    const random = strategy.choice(`lies about ${type}`);
    if (setting.attack === "lasting-lie")
      return inventor.liesFor(strategy, { type, draft, count: random.pick(this.#tuning.lastingLies) });
    const { phases } = setting.habits;
    const hasFalseProposal = this.cues.some((cue) => cue.message === phases[0] && cue.height === height && cue.round === round);
    if (hasFalseProposal && phases.indexOf(type) > 0 && random.chance(this.#tuning.support)) return [SUPPORT];
    return inventor.liesFor(strategy, { type, draft, count: random.pick(this.#tuning.liesAtOnce) });
  }
}
