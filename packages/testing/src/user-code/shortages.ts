import { orNull } from "@bft/basics/errors";
import { distinct, groupBy, objectOf } from "@bft/core";
import type { CustomProtocol } from "@bft/core/protocols";
import type { Evaluation, Shortage } from "@bft/counterexamples";

type Replica = Parameters<CustomProtocol["start"]>[0];
type Fields = Shortage["fields"];
/** What only a file with duties can call. */
type Assisted = Readonly<{ certificates(names: string | readonly string[], about?: Fields): readonly unknown[] }>;
/** A call of `heard`, with its result and the stake behind that. */
type Heard = Pick<Shortage, "fields" | "seat"> & Readonly<{ found: ReadonlyMap<number, unknown>; stake: number }>;

/** A count comes from `heard` through at most so many statements. */
const DEPTH_MAX = 3;

/** Finds the calls of `certificate`, `certificates` and `heard` that come up short, which explain a dead end. */
export class Shortages {
  readonly #heard = new WeakMap<Evaluation, Heard[]>();
  readonly #running: () => Evaluation | undefined;
  readonly #report: (shortage: Shortage) => void;

  /** @param running returns the statement that is running */
  constructor(running: () => Evaluation | undefined, report: (shortage: Shortage) => void) {
    this.#running = running;
    this.#report = report;
  }

  /** Returns a function that notes what the deciding certificates lack. No rule asks for those. */
  overhear(replica: Replica, protocol: CustomProtocol): () => void {
    const { certificates = {}, phases = [], decides, words } = protocol;
    const [heard, certificate] = [replica.heard.bind(replica), replica.certificate.bind(replica)];
    const seat = replica.id;
    const kept = (replica as Replica & Partial<Assisted>).certificates?.bind(replica);
    const viewField = words?.view ?? "view";
    /** A query can leave fields open. Then each ballot of the current or a later view is a candidate. */
    const noteBallots = (name: string, about: Fields, isWanted = (_: Fields) => true) => {
      const rule = certificates[name];
      if (rule === undefined) return;
      const fieldsOf = (source: Fields): Fields => {
        const named = rule.same.filter((field) => source[field] !== undefined);
        return { kind: rule.of, ...objectOf(named, (field) => source[field]) };
      };
      const isCurrent = (vote: Fields) => about[viewField] !== undefined || !(Number(vote[viewField]) < replica.view);
      const ballots = [...heard(fieldsOf(about)).values()].filter(isCurrent).filter(isWanted).map(fieldsOf);
      for (const [fields] of groupBy(ballots, (each) => JSON.stringify(each)).values())
        if (kept?.(name, fields).length === 0)
          this.#report({ fields, seat, senders: () => [...heard(fields).keys()], needs: name, isBroad: true });
      // This only says that the rules care about the certificate.
      this.#report({ fields: fieldsOf(about), seat, senders: () => [], needs: name, isBroad: true });
    };
    const deciding = Array.isArray(decides) ? distinct(decides.flatMap(certificatesOf)) : [];
    const isKept = (name: string) => certificates[name]?.keep || certificates[name]?.forward || deciding.includes(name);
    if (kept !== undefined)
      Object.assign(replica, {
        certificates: (names: string | readonly string[], about: Fields = {}) => {
          const found = kept(names, about);
          for (const name of [names].flat()) noteBallots(name, about);
          return found;
        },
      });
    replica.heard = (fields) => {
      const found = heard(fields);
      const [statement, call] = [this.#running(), { fields, seat, found, stake: replica.stakeOf(found.keys()) }];
      if (statement !== undefined) this.#heard.set(statement, [...(this.#heard.get(statement) ?? []), call]);
      // Nobody counts proposals.
      if (found.size === 0 && fields["kind"] === phases[0]) this.#report({ fields, seat, senders: () => [], needs: 1 });
      return found;
    };
    replica.certificate = (name, about, isUsable) => {
      const [formed, rule] = [certificate(name, about, isUsable), certificates[name]];
      if (formed !== null || rule === undefined) return formed;
      const named = rule.same.filter((field) => about[field] !== undefined);
      if (named.length < rule.same.length && isKept(name)) {
        noteBallots(name, about);
        return null;
      }
      const fields: Fields = { kind: rule.of, ...Object.fromEntries(named.map((field) => [field, about[field]])) };
      // The runtime asks `isUsable` only once it has enough votes. So this waits until the run is over.
      const senders = () =>
        [...heard(fields)].flatMap(([from, vote]) => (isUsable === undefined || orNull(() => isUsable(vote, from)) ? from : []));
      this.#report({ fields, seat, senders, needs: name });
      return null;
    };
    const isForBatch = (vote: Fields) => vote["digest"] !== null && !(Number(vote[words?.seq ?? "seq"]) <= replica.executed);
    return () => {
      for (const name of deciding) noteBallots(name, {}, isForBatch);
    };
  }

  /** Call this when the running statement compares a count with the least one that makes a difference. */
  onCount(count: number, needs: number): void {
    const statement = this.#running();
    let statements = count < needs && statement !== undefined ? [statement] : [];
    const lists: (readonly unknown[])[] = [];
    for (let depth = 0; depth <= DEPTH_MAX; depth++) {
      lists.push(...statements.flatMap(({ value }) => (Array.isArray(value) && value.length === count ? [value] : [])));
      for (const call of statements.flatMap((each) => this.#heard.get(each) ?? []).reverse()) {
        const senders = countedIn(call, count, lists);
        if (senders !== null) return this.#report({ fields: call.fields, seat: call.seat, senders: () => senders, needs });
      }
      statements = statements.flatMap(({ inputs }) => inputs);
    }
  }
}

function certificatesOf(rule: string | readonly string[] | { readonly by: string }): readonly string[] {
  if (typeof rule === "string") return [rule];
  return "by" in rule ? [rule.by] : rule;
}

/** The senders behind a count: all that were heard, or those whose messages are in one of the `lists`. Else null. */
function countedIn({ found, stake }: Heard, count: number, lists: readonly (readonly unknown[])[]): readonly number[] | null {
  if (count === found.size || count === stake) return [...found.keys()];
  const sendersIn = (list: readonly unknown[]) => [...found].flatMap(([from, message]) => (list.includes(message) ? from : []));
  return lists.map(sendersIn).find(({ length }) => length === count) ?? null;
}
