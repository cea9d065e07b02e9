// Chooses which fields a liar changes. A message allows hundreds of changes, and most fail the engine's first check.
// The engine's code is hidden, so the only feedback is what a correct replica does when it reads a lie. A change
// loses weight with each try, so that untried ones come first. It gains weight if a replica has reacted to it, and
// more if no message of that type had caused such a reaction. A lie that a replica only stores looks like a refused
// one, so no weight falls to zero. A field about which no correct replica has received a lie comes before the others.
import { distinct, getOrCreate, groupBy, range } from "@bft/core";
import type { Step } from "@bft/sim";
import { fieldsChangedBy, fieldsShownBy, type Journal, type LieDraft, TWICE, UNSIGNED } from "@bft/sim/program";
import { pickWeighted } from "../../driver/archive.ts";
import { FieldCounts, type MessageField } from "../../driver/field-counts.ts";
import type { Strategy } from "../../driver/strategy.ts";
import type { TypeGap } from "../../driver/survey.ts";

/** The keys of a map can make each message look new. */
const SHAPES_MAX = 16;

/** One step of a lie, or the two with which it appends a false element. */
const CHANGE = /append-first\(([^)]*)\)\+[\w-]+\(\1\.\d[^+]*|[^+]+/g;

interface Experience {
  tries: number;
  hasCausedReaction: boolean;
  newReactions: number;
  findings: number;
}

export interface LieOrder {
  readonly type: string;
  readonly draft: LieDraft;
  readonly count: number;
  /** If true, each lie begins with a change that replicas have accepted. In a proposal, that gives a rival block. */
  readonly wantsRival?: boolean;
}

/** `twice` and `echo` replace the whole message, so they don't combine with other steps. */
export function lieOf(steps: readonly string[]): string {
  return steps.find((step) => step === TWICE || step.startsWith("echo(")) ?? steps.join("+");
}

function fieldsIn(kind: string, lie: string): readonly MessageField[] {
  return fieldsChangedBy(lie).map((field) => ({ kind, field }));
}

export class Inventor {
  readonly fields = new FieldCounts();
  /** The entries of journals for the invented messages that a correct replica has read. */
  readonly #received = new WeakSet<object>();
  readonly #experience = new Map<string, Experience>();
  readonly #reactions = new Set<string>();
  readonly gaps: TypeGap[] = [];
  readonly #checkedShapes = new Map<string, Set<string>>();
  /** The weights change, but a run that goes back to a situation needs the lies that have led there. */
  readonly #chosen = new WeakMap<Strategy, Map<string, readonly string[]>>();

  liesFor(strategy: Strategy, order: LieOrder): readonly string[] {
    const chosen = getOrCreate(this.#chosen, strategy, () => new Map());
    return getOrCreate(chosen, order.type, () => this.#choose(strategy, order));
  }

  #choose(strategy: Strategy, { type, draft, count, wantsRival = false }: LieOrder): readonly string[] {
    this.#checkKit(type, draft);
    const tuning = strategy.tuning.programs.invention;
    const random = strategy.choice(`changes of ${type}`);
    const kinds = [...groupBy(draft.changes(), (change) => this.#experienceOf(type, change))];
    this.fields.declare(draft.knownFields());
    const isUntried = (change: string) => fieldsIn(type, change).some((field) => this.fields.isUntried(field));
    const untried = new Set(kinds.flatMap(([experience, [change]]) => (isUntried(change) ? experience : [])));
    const accepted = kinds.filter(([{ hasCausedReaction }]) => hasCausedReaction);
    const weightOf = ({ tries, hasCausedReaction, newReactions, findings }: Experience) => {
      const promise = 1 + tuning.reaction * Number(hasCausedReaction) + tuning.newReaction * newReactions;
      return (promise * tuning.afterFinding ** findings) / (1 + tries) ** tuning.fatigue;
    };
    const draw = (among: typeof kinds) => {
      const kind = pickWeighted(
        random,
        among,
        ([experience]) => weightOf(experience) * (untried.has(experience) ? tuning.untriedField : 1),
      );
      if (kind === undefined) return [];
      const [experience, changes] = kind;
      experience.tries += 1;
      return [random.pick(changes)];
    };
    const lies = range(count).map(() => {
      const isPair = random.chance(wantsRival ? tuning.pair.rival : tuning.pair.otherwise);
      const first = wantsRival || isPair ? draw(accepted) : [];
      const second = isPair || first.length === 0 ? draw(kinds) : [];
      return lieOf([...first, ...second, ...(random.chance(tuning.unsigned) ? [UNSIGNED] : [])]);
    });
    return distinct(lies).filter((lie) => lie !== "");
  }

  /** Call this for the steps of correct replicas. */
  noteStep({ input, honest }: Step, journal: Journal): void {
    if (input.kind !== "message" || input.signed.kind !== "message") return;
    const invention = journal.inventionIn(input.signed);
    if (invention !== undefined) this.#received.add(invention);
    const deeds = honest.flatMap((effect) => {
      if (effect.kind === "send" || effect.kind === "broadcast") return journal.topicOf(effect.signed).type;
      return ["decided", "locked", "round-entered"].includes(effect.kind) ? effect.kind : [];
    });
    if (deeds.length === 0) return;
    const reaction = `${journal.topicOf(input.signed).type}: ${distinct(deeds)}`;
    const isNew = !this.#reactions.has(reaction);
    this.#reactions.add(reaction);
    if (invention === undefined) return;
    for (const experience of this.#stepsOf(invention.topic.type, invention.lie)) {
      experience.hasCausedReaction = true;
      experience.newReactions += Number(isNew);
    }
  }

  /** Counts the lies of a run that is over. */
  noteRun({ inventions }: Journal): void {
    for (const invention of inventions.values()) {
      const { topic, lie } = invention;
      for (const field of fieldsIn(topic.type, lie)) this.fields.note("changed", field);
      if (!this.#received.has(invention)) continue;
      for (const field of fieldsShownBy(lie)) this.fields.note("received", { kind: topic.type, field });
    }
  }

  /** A search that goes on should look for other findings than this lie's. */
  noteFinding(type: string, lie: string): void {
    for (const experience of this.#stepsOf(type, lie)) experience.findings += 1;
  }

  /** The first message of a type often lacks a proof, so a message with other fields is checked too. */
  #checkKit(type: string, draft: LieDraft): void {
    const shapes = getOrCreate(this.#checkedShapes, type, () => new Set());
    if (shapes.size >= SHAPES_MAX || shapes.has(draft.shape)) return;
    shapes.add(draft.shape);
    this.gaps.push(...draft.gaps().map((gap) => ({ ...gap, type })));
  }

  #stepsOf(type: string, lie: string): readonly Experience[] {
    return (lie.match(CHANGE) ?? []).map((change) => this.#experienceOf(type, change));
  }

  /**
   * Changes are alike if they differ only in the place within a list, in which message of a type they copy from, or in
   * what they do to one field of an appended element.
   */
  #experienceOf(type: string, change: string): Experience {
    const kind = `${type} ${change.replace(/\.\d+\b|\/[^,)]*|(?<=\+)[\w-]+/g, "")}`;
    return getOrCreate(this.#experience, kind, () => ({ tries: 0, hasCausedReaction: false, newReactions: 0, findings: 0 }));
  }
}
