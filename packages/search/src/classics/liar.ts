import { getOrCreate } from "@bft/core";
import { type Classic, type ClassicMessage, MAX_TOLD, messageKey, possibleMessages, type Signature } from "@bft/core/classics";
import { LIMITS } from "./task.ts";

/** All that liars with certain signatures can say. Equal messages are the same object. */
export class Vocabulary {
  readonly signatures: readonly Signature[];
  /** True once `matching` has left out messages. */
  isCut = false;
  readonly #classic: Classic;
  readonly #replicas: number;
  readonly #messages = new Map<string, ClassicMessage>();
  readonly #lists = new Map<string, readonly ClassicMessage[]>();

  constructor(classic: Classic, replicas: number, signatures: readonly Signature[]) {
    this.#classic = classic;
    this.#replicas = replicas;
    this.signatures = signatures;
  }

  get all(): readonly ClassicMessage[] {
    return getOrCreate(this.#lists, "", () => Object.keys(this.#classic.messages).flatMap((kind) => this.matching({ kind })));
  }

  /** In the order in which `replica.heard` prefers them. */
  matching(pattern: ClassicMessage): readonly ClassicMessage[] {
    return getOrCreate(this.#lists, messageKey(pattern), () => {
      const keys: string[] = [];
      for (const message of possibleMessages(this.#classic, this.#replicas, this.signatures, pattern)) {
        if (keys.length === LIMITS.lies) {
          this.isCut = true;
          break;
        }
        keys.push(messageKey(message));
      }
      return keys.sort().map((key) => getOrCreate(this.#messages, key, () => JSON.parse(key)));
    });
  }
}

/** Picks one of the messages, or none. */
export type PickLie = (open: readonly ClassicMessage[]) => ClassicMessage | undefined;

/**
 * The set of messages that one liar tells one replica in one round. The liar decides about a message only when the
 * rules ask for it. So one run of the rules stands for all sets that give the same answers.
 */
export class Liar {
  readonly id: number;
  readonly told: ClassicMessage[] = [];
  /** How many messages `answerAll` has decided about. */
  singleChoices = 0;
  readonly #withheld = new Set<ClassicMessage>();
  readonly #vocabulary: Vocabulary;
  readonly #pick: PickLie;

  constructor(id: number, vocabulary: Vocabulary, pick: PickLie) {
    this.id = id;
    this.#vocabulary = vocabulary;
    this.#pick = pick;
  }

  /** The first message of the set that has these fields. */
  answer(pattern: ClassicMessage): ClassicMessage | undefined {
    const possible = this.#vocabulary.matching(pattern).filter((message) => !this.#withheld.has(message));
    const certain = possible.find((message) => this.told.includes(message));
    const open = certain === undefined ? possible : possible.slice(0, possible.indexOf(certain));
    const picked = open.length === 0 ? undefined : this.#pick(open);
    for (const message of open) {
      if (message === picked) break;
      this.#withheld.add(message);
    }
    if (picked !== undefined) this.told.push(picked);
    return picked ?? certain;
  }

  /** All messages of the set that have these fields. One place in the packet stays free for `speakUp`. */
  answerAll(pattern: ClassicMessage): readonly ClassicMessage[] {
    const possible = this.#vocabulary.matching(pattern);
    const certain = new Set(this.told);
    for (const message of possible) {
      if (certain.has(message) || this.#withheld.has(message)) continue;
      this.singleChoices += 1;
      if (this.told.length < MAX_TOLD - 1 && this.#pick([message]) !== undefined) this.told.push(message);
      else this.#withheld.add(message);
    }
    return possible.filter((message) => !this.#withheld.has(message));
  }

  /** To count for `waitsFor`, a liar must tell something that is awaited. False if its answers rule that out. */
  speakUp(isAwaited: (message: ClassicMessage) => boolean): boolean {
    if (this.told.some(isAwaited)) return true;
    const unasked = this.#vocabulary.all.find((message) => isAwaited(message) && !this.#withheld.has(message));
    if (unasked !== undefined) this.told.push(unasked);
    return unasked !== undefined;
  }
}
