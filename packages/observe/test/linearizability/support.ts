import type { Random } from "@bft/basics/random";
import { callOrdered, clientId, MerkleStore, type OperationResult, PrefixStore, SERVICES, type Service, seqNum } from "@bft/core";
import { checkHistory, type History, type HistoryOperation, type LinearizabilityVerdict, STEPS_MAX } from "@bft/observe";

/**
 * Examples of `text` are `set x 1 -> ok`, `get x -> -` (no value), `add x -> !why` (a refusal), and `set x 2` (no answer). `;;`
 * separates the operations of a request.
 */
export type Line = readonly [client: number, invoked: number, returned: number | null, text: string];

export function serviceNamed(name: string): Service {
  return SERVICES.get(name) as Service;
}

export function historyFrom(lines: readonly Line[]): History {
  return lines.map(([client, invoked, returned, text], id) => {
    const parts = text.split(" ;; ").map((each) => each.split(" -> "));
    const operations = parts.map(([operation = ""]) => operation);
    const results = returned === null ? null : parts.map(([, answer = ""]) => resultFrom(answer));
    return { client, id, operations, readOnly: false, invoked, returned, results };
  });
}

function resultFrom(answer: string): OperationResult {
  if (answer.startsWith("!")) return { ok: false, value: answer.slice(1) };
  return { ok: true, value: answer === "-" ? null : answer };
}

export function check(history: History, service = "kv", budget = STEPS_MAX): LinearizabilityVerdict {
  return checkHistory(history, { service: serviceNamed(service), budget });
}

/** A single copy of a service, without replication. */
export class Sequential {
  readonly #service: Service;
  readonly #whole = new MerkleStore();
  readonly #store = new PrefixStore(this.#whole, "s/");

  constructor(service: Service) {
    this.#service = service;
  }

  execute(operations: readonly string[]): readonly OperationResult[] {
    const host = { service: this.#service, store: this.#whole };
    return callOrdered(host, this.#store, { client: clientId(0), seq: seqNum(1) }, operations);
  }
}

export interface Load {
  readonly service: string;
  readonly requests: number;
  readonly clients: number;
  /** Probability that a client never learns the answer. Half of these requests have no effect either. */
  readonly lost: number;
  readonly operations: (random: Random, i: number) => readonly string[];
}

/** Generates the history of a correct service. Each request takes effect at some moment between its invocation and its answer. */
export function linearizableHistory(random: Random, { service, requests, clients, lost, operations }: Load): HistoryOperation[] {
  const replica = new Sequential(serviceNamed(service));
  const history: HistoryOperation[] = [];
  const open = new Map<number, HistoryOperation>();
  const ids = Array.from({ length: clients }, (_, i) => i);
  let submitted = 0;
  for (let now = 0; submitted < requests || open.size > 0; now++) {
    const slot = random.below(clients);
    const client = ids[slot] as number;
    const request = open.get(client);
    if (request === undefined) {
      if (submitted === requests) continue;
      const id = submitted++;
      open.set(client, {
        client,
        id,
        operations: operations(random, id),
        readOnly: false,
        invoked: now,
        returned: null,
        results: null,
      });
      continue;
    }
    if (request.results !== null) history.push({ ...request, returned: now });
    else {
      const results = random.chance(lost / 2) ? null : replica.execute(request.operations);
      if (results !== null && !random.chance(lost / 2)) {
        open.set(client, { ...request, results });
        continue;
      }
      history.push(request);
      // A client that gets no answer disappears, and a new client takes its place.
      ids[slot] = Math.max(...ids) + 1;
    }
    open.delete(client);
  }
  return history;
}

/** If `values` is 0, every value is unique. */
export function kvLoad(keys: number, values: number): Load["operations"] {
  return (random, i) => {
    const key = `k${random.below(keys)}`;
    const value = values === 0 ? i : random.below(values);
    const dice = random.next();
    if (dice < 0.45) return [`get ${key}`];
    if (dice < 0.85) return [`set ${key} ${value}`];
    if (dice < 0.93) return [`cas ${key} ${values === 0 ? i - 1 : random.below(values)} ${value}`];
    return [`del ${key}`];
  };
}
