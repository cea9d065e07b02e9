// The adversary for chained protocols, such as HotStuff. A decision there takes several views in a row, so faults that
// each round draws by itself almost never add up to a fork. This adversary has the plan of `overturn` for one-file
// protocols, but reads the state from parents and certificates, because a program's memory is hidden:
//
// 1. Get rival branches certified: a view fails, a certificate stays with one replica, or a liar extends an old block.
// 2. Let only the older branch grow, until one replica decides it. The rival's certificate is then higher than that of
//    the decided block, which is what unlocks replicas.
// 3. Hide that branch, and let the others grow. A liar extends the best rival, or invents blocks.
//
// Some runs skip to step 3 at an ordinary decision, which is enough if locks or proofs are not checked. The first copy
// of a twin hears everything, so that lies can use every certificate. The second knows no more than correct replicas.
import { getOrCreate, truthy } from "@bft/core";
import { blocksIn, FALSE_PROOFS, type LieDraft, type Said, SUPPORT, type Topic } from "@bft/sim/program";
import { pickWeighted, type Score } from "../../../driver/archive.ts";
import type { Strategy } from "../../../driver/strategy.ts";
import { type Intercepted, Interceptor } from "../interceptor.ts";
import { lieOf } from "../inventor.ts";
import { HOP_MS, powerOf } from "../setting.ts";
import { BlockTree } from "./block-tree.ts";

/** The three steps above. */
type Goal = Readonly<{ kind: "diverge" } | { kind: "decide" | "overturn"; block: string }>;

/** Time for a replica to fetch a few ancestors of a proposal, and to decide. */
const FETCH_MS = 12 * HOP_MS;

export class ChainAdversary extends Interceptor {
  readonly #tree = new BlockTree();
  #goal: Goal = { kind: "diverge" };
  /** The blocks whose certificates each process has shown or got. */
  readonly #known = new Map<number, Set<string>>();
  /** Blocks whose certificates must not spread until a rival has one. */
  readonly #secrets = new Set<string>();
  /** Which of a liar's proposals each process gets in each round. */
  readonly #versions = new Map<string, string>();

  get #tuning() {
    return this.stage.setting.tuning.programs.chains;
  }

  get isPromising(): boolean {
    return this.#goal.kind !== "diverge";
  }

  score(depth: number): Score | null {
    const goal = this.#goal;
    if (goal.kind === "diverge") return null;
    const { setting, sight } = this.stage;
    const { weights } = setting.tuning.programs;
    const tree = this.#tree;
    const distances = (blocks: readonly string[]) => blocks.map((block) => tree.roundOf(block) - tree.roundOf(goal.block));
    const rivals = distances(tree.rivalsOf(goal.block)).filter((distance) => distance >= 0);
    const own = distances(tree.certified.filter((block) => tree.extends(block, goal.block)));
    const isDecided = goal.kind === "overturn";
    const features = truthy<keyof typeof weights>([
      isDecided && "loneDecision",
      rivals.length > 0 && "rivalQuorums",
      isDecided && rivals.length > 0 && "rivalBranch",
    ]);
    const weight = features.reduce((product, feature) => product * weights[feature], 1);
    return { depth, name: features.join(), weight, cell: `${setting.plan.twins} ${sight.ahead} ${own} ${rivals}` };
  }

  protected holds(message: Intercepted): boolean {
    const { from, to, round, isLie, strategy } = message;
    const { setting, script } = this.stage;
    const blocks = blocksOf(message);
    this.#tree.note(blocks, round, isLie);
    this.#learn(from, message);
    this.#goal = this.#nextGoal(strategy);
    if (setting.twins.some(([knowing]) => knowing === to)) return false;
    // A correct leader decides on its own proposal first. A liar's goes to one replica, which might decide alone.
    const isStaggered = blocks.parent !== undefined && !setting.correct.includes(from) && this.#goal.kind !== "overturn";
    if (!isStaggered || to === this.#targetOf(strategy)) return !this.#admit(message);
    script.after(FETCH_MS, () => {
      this.#goal = this.#nextGoal(strategy);
      this.deliver((each) => each === message && this.#admit(message));
    });
    return true;
  }

  #targetOf(strategy: Strategy): number {
    return strategy.choice("target").pick(this.stage.setting.correct);
  }

  #learn(process: number, message: Intercepted): void {
    const { certifies } = blocksOf(message);
    if (certifies !== undefined) getOrCreate(this.#known, process, () => new Set()).add(certifies);
  }

  #nextGoal(strategy: Strategy): Goal {
    const { sight, setting } = this.stage;
    const goal = this.#goal;
    const isLone = (block: string) => powerOf(setting, sight.decidersOf(block)) <= setting.plan.faults;
    if (goal.kind === "overturn" && isLone(goal.block)) return goal;
    const decided = sight.decidedValues;
    const lone = decided.filter(isLone);
    const settled = decided.findLast((block) => !isLone(block));
    const isOpen = (block: string) => settled === undefined || (block !== settled && this.#tree.extends(block, settled));
    const isContested = (block: string) => this.#tree.rivalsOf(block).some(isOpen);
    const oldest = this.#tree.certified.find((block) => isOpen(block) && isContested(block));
    const skipsAhead = oldest === undefined && strategy.choice("skip").chance(this.#tuning.hideAnyDecision);
    const hidden = skipsAhead ? lone[0] : lone.find(isContested);
    if (hidden !== undefined) return { kind: "overturn", block: hidden };
    return oldest === undefined ? { kind: "diverge" } : { kind: "decide", block: oldest };
  }

  /** True if the goal suffers when this block gets votes, or when its certificate spreads. */
  #isUnwanted(block: string): boolean {
    const [goal, tree] = [this.#goal, this.#tree];
    if (goal.kind === "diverge") return this.#secrets.has(block);
    if (goal.kind === "overturn") return tree.extends(block, goal.block);
    return !tree.extends(block, goal.block) && !tree.extends(goal.block, block);
  }

  /** Decides whether the message passes, and if so, notes what its receiver learns. */
  #admit(message: Intercepted): boolean {
    const isProposal = blocksOf(message).parent !== undefined && message.phase === 0;
    const passes = isProposal ? this.#admitsProposal(message) : !this.#reveals(message);
    if (passes) this.#learn(message.to, message);
    return passes;
  }

  #reveals(message: Intercepted): boolean {
    const { to, phase } = message;
    const { vote, certifies } = blocksOf(message);
    const isDark = this.#isInDark(message);
    if (vote !== undefined && phase > 0) return isDark || this.#isUnwanted(vote);
    if (certifies === undefined || this.#known.get(to)?.has(certifies)) return false;
    return isDark || this.#isUnwanted(certifies);
  }

  /** Until a decision, the `dark` processes hear only each other. Too small a quorum lets them go on alone. */
  #isInDark({ from, to }: Intercepted): boolean {
    const { dark } = this.stage.setting;
    return this.#goal.kind !== "overturn" && dark.includes(to) && !dark.includes(from);
  }

  #admitsProposal(message: Intercepted): boolean {
    const { from, to, value, strategy, crossing } = message;
    const { certifies } = blocksOf(message);
    const { aims } = this.#tuning;
    if (this.#isUnwanted(value) || this.#isInDark(message)) return false;
    const names = Object.keys(aims) as (keyof typeof aims)[];
    const aim = this.#goal.kind === "diverge" ? pickWeighted(strategy.choice("aim"), names, (name) => aims[name]) : "grow";
    if (aim === "secret" && certifies !== undefined && this.#tree.roundOf(certifies) >= 0) this.#secrets.add(certifies);
    if (aim === "secret" || aim === "gap") return false;
    if (aim === "single" && to !== this.#targetOf(strategy)) return false;
    const copies = this.stage.setting.twins.find((each) => each.includes(from));
    if (copies === undefined) return true;
    if (aim === "split" && from !== strategy.choice(`side of ${to}`).pick(copies)) return false;
    const version = `${from} ${crossing.topic.type}`;
    return getOrCreate(this.#versions, `${to} ${crossing.topic.round}`, () => version) === version;
  }

  protected liesAbout({ type, round }: Topic, draft: LieDraft, strategy: Strategy): readonly string[] {
    const { setting, inventor } = this.stage;
    const { vote, parent, certifies } = draft.blocks;
    const tuning = this.#tuning;
    const random = strategy.choice(`lies about ${type}`);
    if (parent === undefined && vote !== undefined) return this.cues.some((cue) => cue.round === round) ? [SUPPORT] : [];
    if (certifies === undefined || !random.chance(tuning.lie[this.#goal.kind])) return [];
    const base = this.#baseFor(certifies, strategy);
    const branch = base === undefined ? [] : [`branch(${base})`];
    if (parent === undefined) return this.#goal.kind === "diverge" ? [] : branch;
    const steps = [...branch];
    if (this.#goal.kind !== "decide" && random.chance(tuning.invent)) {
      // Most leaders take turns, so the liar leads that later round too, and the invented blocks outrank all locks.
      if (random.chance(tuning.nextTurn)) steps.push(`shift(${setting.plan.replicas})`);
      steps.push(`invent(${random.pick(tuning.inventedBlocks)},${random.pick(FALSE_PROOFS)})`);
    } else if (random.chance(tuning.changedField)) steps.push(...inventor.liesFor(strategy, { type, draft, count: 1 }));
    return steps.length === 0 ? [] : [lieOf(steps)];
  }

  /** The name of a message whose certificate suits the goal better than the true one. */
  #baseFor(truth: string, strategy: Strategy): string | undefined {
    const { certificates } = this.stage.journal.liarMemory;
    const blocks = this.#tree.oldestFirst([...certificates.keys()]).filter((block) => !this.#isUnwanted(block));
    const stepsBack = this.#goal.kind === "diverge" ? strategy.choice("base").pick(this.#tuning.stepsBack) : 0;
    const base = blocks.at(-1 - stepsBack);
    return base === undefined || base === truth ? undefined : certificates.get(base);
  }
}

function blocksOf({ crossing }: Intercepted) {
  return blocksIn((crossing.signed.message as Said).body);
}
