import type { Protocol, Signed } from "@bft/core";
import type { Violation } from "@bft/observe";
import type { Place } from "../plan/holds.ts";
import { Conversation, type Shortcuts } from "./conversation.ts";
import { differenceBetween } from "./difference.ts";
import { type ExchangeListener, overheard, withRole } from "./exchanges.ts";
import { isAboutFields } from "./field-adapter.ts";
import type { InventedMessage } from "./invention.ts";
import type { Journal } from "./journal.ts";
import type { ProgramMessage, Said } from "./lines.ts";
import { programMachine } from "./machine.ts";
import type { Processes } from "./processes.ts";
import type { Program } from "./program.ts";

// The simulator can't look into a program that is written in another language. It sees only the lines that the program
// reads and writes, and a journal works out from those lines what the messages mean. That knowledge belongs to one run,
// and so does this object. The processes outlast it, because starting one takes longer than most runs.

/** What a run has really tested. */
export interface Tested {
  /** How often each lie took effect. A lie that was tried in vain has 0. */
  readonly lies: Readonly<Record<string, number>>;
  /** The number of heights whose decisions were compared. */
  readonly heights: number;
}

/** What all runs of one program share. */
export interface SharedByRuns {
  readonly core: Protocol<ProgramMessage>;
  readonly processes: Processes;
  /** Null if the program's answers can't be forecast or reused. */
  readonly shortcuts: Shortcuts | null;
  /** Lets the next run begin with new processes. */
  renew(): void;
}

type ReplicaSettings = Parameters<Protocol["replica"]>;

/** One simulated run of a program. */
export class ProgramRun {
  readonly journal: Journal;
  /** The protocol, for a lie that starts a further replica within this run. */
  readonly core: Protocol<ProgramMessage>;
  /** Why this run has no verdict, if a shortcut has failed in it. Later runs take no shortcuts. */
  whySpoiled: string | null = null;
  readonly #shared: SharedByRuns;
  #listener: ExchangeListener | null = null;
  #needsLogs = false;

  constructor(shared: SharedByRuns, journal: Journal) {
    this.#shared = shared;
    this.journal = journal;
    this.core = { ...shared.core, replica: (...settings) => this.replicaIn(null, ...settings) };
  }

  /** Tells the listener each line and its answer. Call this before the replicas start. */
  overhear(listener: ExchangeListener, withLogs: boolean): void {
    this.#listener = listener;
    this.#needsLogs = withLogs;
  }

  /** @param process tells a twin's copies apart. It is null for a copy that a lie starts. */
  replicaIn(process: number | null, ...settings: ReplicaSettings): ReturnType<Protocol<ProgramMessage>["replica"]> {
    return programMachine(this.launch(process), this.journal, ...settings);
  }

  /** Starts one copy of the program. The result gives it a line, and returns its answer. */
  launch(process: number | null = null): Program["ask"] {
    const { journal } = this;
    const { processes, shortcuts } = this.#shared;
    const needsRole = journal.run.declared?.uses.includes("role") === true;
    // A program that measures its coverage would count the ticks that never come.
    const mayForecast = () => journal.run.now() > journal.run.plan.heal.at && !needsRole;
    const onSpoiled = (why: string) => {
      this.whySpoiled = why;
    };
    let { ask } = shortcuts === null || this.#needsLogs ? processes.take() : new Conversation(shortcuts, mayForecast, onSpoiled);
    if (this.#listener !== null) ask = overheard(ask, process, this.#listener, this.#needsLogs || shortcuts === null);
    if (needsRole) ask = withRole(ask, process, journal);
    return (line) => {
      const answer = ask(line);
      if (!isAboutFields(line)) journal.answers.push({ line, answer });
      return answer;
    };
  }

  /** What a message is about, for `hold` actions. Undefined for requests and replies. */
  placeOf(signed: Signed): Place | undefined {
    return signed.kind === "message" ? this.journal.placeOf(signed as Signed<Said>) : undefined;
  }

  /** The messages to itself that a replica has read within its latest step, after exactly so many effects. */
  ownMessagesAfter(effects: number): readonly Signed[] {
    return this.journal.ownMessages.filter(({ after }) => after === effects).map(({ signed }) => signed);
  }

  /** The value that a message proposes or votes for, as the program's decisions or executions name it. */
  valueIn(signed: Signed): string | undefined {
    const { journal } = this;
    return journal.voteIn(signed) ?? (journal.run.declared === null ? journal.requestIn(signed) : undefined);
  }

  /** The name of the lie that the message with this id tells. */
  lieIn(id: string): string | undefined {
    return this.journal.effects.lieIn(id);
  }

  /** For an invented message: its lie, and the topic of the true message. */
  inventionIn(signed: Signed): InventedMessage<Place> | undefined {
    return this.journal.inventionIn(signed);
  }

  get brokenChain(): Violation | null {
    return this.journal.chain.breach(this.journal.blocks.decided);
  }

  get tested(): Tested {
    return { lies: this.journal.effects.counts, heights: this.journal.blocks.count };
  }

  /** Gives the processes back. @throws UnrunnableError if the program can't be run at all */
  end(): void {
    this.#shared.shortcuts?.endRun();
    this.#shared.processes.endRun();
  }

  /** Calls `repeat`, which runs the same plan with new processes, and says what the program has done differently. */
  whyDifferent(repeat: () => ProgramRun | undefined): string | null {
    this.#shared.renew();
    const second = repeat();
    const difference = second === undefined ? null : differenceBetween(this.journal, second.journal);
    if (difference !== null) this.#shared.shortcuts?.distrust();
    return difference;
  }
}
