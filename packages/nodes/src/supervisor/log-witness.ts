import { ascending, distinct, getOrCreate, sum } from "@bft/core";
import { type LoggedEvent, RefusalReader } from "../abci/refusals.ts";
import type { Fact, History } from "../history.ts";
import type { ToldLie } from "../lies/told.ts";

/** What a witness needs from its supervisor. */
interface Court {
  readonly history: History;
  /** The addresses of the replicas' validators. Empty if the node's file doesn't know them. */
  readonly addresses: readonly string[];
  /** The latest lies, the newest last. */
  readonly told: readonly ToldLie[];
  record(fact: Fact): void;
}

/** Reads in the logs of honest replicas which proposals and vote extensions they have refused. */
export class LogWitness {
  /** How often each honest replica has logged an honest proposal since it last started. */
  readonly #proposals = new Map<number, number>();
  readonly #unmatched = new Set<number>();
  readonly #court: Court;
  readonly #readers = new Map<number, RefusalReader>();

  constructor(court: Court) {
    this.#court = court;
  }

  /** A restart can change the level of the log, so earlier lines don't show that a refusal would be seen. */
  restarted(replica: number): void {
    this.#proposals.delete(replica);
  }

  /** Without proposals in the logs, or with a refusal whose proposer is unknown, nothing is tested. */
  coverage(): Readonly<{ count: number; unmatched: readonly number[] }> {
    return { count: sum(this.#proposals.values(), Number), unmatched: ascending([...this.#unmatched]) };
  }

  /** A liar with a damaged state proposes a wrong hash. The line about that block is no failure of its reader. */
  read(replica: number, line: string): "about a liar" | null {
    const { history, addresses } = this.#court;
    if (addresses.length === 0) return null;
    const event = getOrCreate(this.#readers, replica, () => new RefusalReader()).read(line);
    if (event !== null && !history.liars.includes(replica)) this.#note(replica, event);
    if (event?.kind !== "invalid block") return null;
    return history.standing.mightHaveLiedAt(addresses.indexOf(event.proposer), event.height) ? "about a liar" : null;
  }

  #note(replica: number, event: LoggedEvent): void {
    const { history, addresses, told, record } = this.#court;
    const { height } = event;
    if (event.kind === "unmatched refusal") return void this.#unmatched.add(replica);
    const atHeight = told.filter((each) => each.height === height);
    if (event.kind === "refused extension")
      return this.#blame(
        replica,
        atHeight.findLast(({ part }) => part === "extension"),
      );
    const proposer = addresses.indexOf(event.proposer);
    if (proposer < 0) return;
    const lie = atHeight.findLast((each) => each.part === "proposal" && each.replica === proposer);
    if (event.kind === "proposal" && !history.liars.includes(proposer))
      this.#proposals.set(replica, (this.#proposals.get(replica) ?? 0) + 1);
    if (event.kind === "invalid block" && lie !== undefined) lie.wasInvalid = true;
    if (event.kind !== "refused proposal") return;
    this.#blame(replica, lie);
    record({ kind: "refusal", replica, proposer, height, round: event.round });
  }

  #blame(refuser: number, told: ToldLie | undefined): void {
    if (told === undefined) return;
    told.refusedBy = ascending(distinct([...told.refusedBy, refuser]));
    if (told.mustBeRefused) this.#court.record({ kind: "challenged", lie: told.lie });
  }
}
