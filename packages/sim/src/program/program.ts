import { type ClientId, distinct, isObject, range, type Timestamp } from "@bft/core";
import type { Decision } from "./blocks.ts";
import { type Declaration, readDeclaration } from "./declaration.ts";
import { partsOf } from "./json.ts";
import type { Json, JsonObject } from "./lines.ts";

/** A running copy of a user's program. */
export interface Program {
  /**
   * @param onLog gets each line that the program logs meanwhile
   * @throws ProgramError that says what the program did instead of answering
   */
  ask(line: string, onLog?: (text: string) => void): string;
  /** Like `ask` for each line, in few round trips. Only the first line can be an `init`. */
  askAll?(lines: readonly string[]): readonly string[];
  end(): void;
}

/** The message continues a sentence such as `replica 2 …`. */
export class ProgramError extends Error {
  override readonly name = "ProgramError";
}

/** The program does what its adapter's false clock can't run. That is no finding, so it ends the whole command. */
export class UnrunnableError extends ProgramError {
  /** Unlike the class, this survives the way out of a worker thread. */
  readonly code = "limit-of-bft";
}

/** The program has not failed by itself. bft has ended it at a limit of time, memory or output. */
export class LimitError extends ProgramError {
  constructor(did: string) {
    super(`was ended by bft, because it ${did}`);
  }
}

/** The program has not answered its first line in time. */
export class SlowStartError extends LimitError {}

/** The program doesn't answer, and its adapter can't tell whether the engine or the false clock is to blame. */
export class HangError extends LimitError {}

/** The event for a replica whose machine has thrown `error`. */
export function breakdownOf(error: unknown) {
  const program = error instanceof ProgramError && { program: { did: error.message, isAtLimit: error instanceof LimitError } };
  return { kind: "broke", error: String(error), ...program } as const;
}

export const LOG_ELSEWHERE = "print debug output to stderr, also that of libraries, because standard output is for answers";

const SHOWN_LENGTH = 100;

export function shown(text: string): string {
  const start = text.trim();
  return start.length > SHOWN_LENGTH ? `${start.slice(0, SHOWN_LENGTH)}…` : start || "an empty line";
}

/** A client's request, as a program names it. */
export type Asked = Readonly<{ client: ClientId; timestamp: Timestamp; op: string }>;

/** What a program can do in answer to a line (docs/course/protocol.md and docs/reference/adapter-protocol.md). */
export type Action = Readonly<
  | { do: "send"; to: readonly number[]; body: Json }
  | ({ do: "execute" } & Asked)
  | { do: "timer"; name: string; ms: number | null }
  | { do: "save"; state: Json; sync: boolean }
  | { do: "append"; entry: Json; sync: boolean }
  | ({ do: "declare" } & Declaration)
  | ({ do: "decide" } & Decision)
  | { do: "fetch" }
  | { do: "round"; height: number; round: number }
  | { do: "lock"; height: number; round: number; value: string | null }
  | { do: "vote"; height: number; round: number; type: string; value: string }
  | { do: "fields"; fields: Json }
>;

const EXAMPLES: Readonly<Record<Action["do"], string>> = {
  send: '{"do":"send","to":"all","body":{"type":"hello"}}',
  execute: '{"do":"execute","request":REQUEST}, where REQUEST is the whole line that you read',
  timer: '{"do":"timer","name":"progress","ms":500}, or "ms":null to stop it',
  save: '{"do":"save","state":{"view":1}}',
  append: '{"do":"append","entry":{"view":1,"seq":7}}',
  declare: '{"do":"declare","tolerates":"crashes"}',
  decide: '{"do":"decide","height":7,"value":"the hash of the block","requests":["c0.1 set x 1"]}',
  fetch: '{"do":"fetch"}',
  round: '{"do":"round","height":7,"round":1}',
  lock: '{"do":"lock","height":7,"round":1,"value":"the hash of the block"}, or "value":null to unlock',
  vote: '{"do":"vote","height":7,"round":1,"type":"prepare","value":"the hash of the block"}',
  fields: '{"do":"fields","fields":{"view":7,"hash":"0x8b7b9e"}}',
};

/** Reads an entry of the pool, such as `c0.1 set x 1`. */
export function askedIn(entry: Json): Asked | null {
  const [, client, number, op] = (typeof entry === "string" && /^c(\d{1,9})\.(\d{1,15}) (.*)$/s.exec(entry)) || [];
  return op === undefined ? null : { client: Number(client) as ClientId, timestamp: Number(number) as Timestamp, op };
}

const VALUE_LENGTH_MAX = 200;
const isWhole = (value: Json | undefined): value is number => Number.isSafeInteger(value) && (value as number) >= 0;
const isName = (value: Json | undefined): value is string =>
  typeof value === "string" && value !== "" && value.length <= VALUE_LENGTH_MAX;

const ONE_DAY_MS = 86_400_000;

const TREE_DEPTH_MAX = 64;

export function isShallow(tree: Json, depth = TREE_DEPTH_MAX): boolean {
  return depth > 0 && partsOf(tree).every((part) => isShallow(part, depth - 1));
}

/**
 * @param genuine if given, a decided block loses all requests but these
 * @throws ProgramError that says what is wrong, and how to write it
 */
export function readActions(answer: string, line: string, replicas: number, genuine?: ReadonlySet<Json>): readonly Action[] {
  if (answer === "[]") return [];
  const wrong = (what: string) => new ProgramError(`answered ${shown(line)} with ${what}`);
  let actions: Json;
  try {
    actions = JSON.parse(answer);
  } catch {
    // An answer that doesn't even begin like JSON probably comes from a debugging print.
    const hint = /^\s*(\{|\[\s*($|[{\]]))/.test(answer) ? "" : `; ${LOG_ELSEWHERE}`;
    throw wrong(`${shown(answer)}, which is not JSON${hint}`);
  }
  if (!Array.isArray(actions)) {
    const hint = isObject(actions) && ("level" in actions || "msg" in actions) ? `; ${LOG_ELSEWHERE}` : "";
    throw wrong(`${shown(answer)}; the answer must be a list of actions, such as []${hint}`);
  }
  return actions.map((action: Json) => {
    const read = isObject(action) ? readAction(withOnly(genuine, action), replicas) : "an action must be an object";
    if (typeof read !== "string") return read;
    throw wrong(`the action ${shown(JSON.stringify(action))}: ${read}`);
  });
}

function withOnly(genuine: ReadonlySet<Json> | undefined, action: JsonObject): JsonObject {
  const { requests } = action;
  if (genuine === undefined || !Array.isArray(requests)) return action;
  return { ...action, requests: requests.filter((entry) => genuine.has(entry)) };
}

function readAction(action: JsonObject, replicas: number): Action | string {
  const invalid = (why: string) => `${why}; for example: ${EXAMPLES[action["do"] as Action["do"]]}`;
  const { to, body, request, name, ms, state, entry } = action;
  const sync = action["sync"] !== false;
  switch (action["do"]) {
    case "send": {
      const all = range(replicas);
      const ids = to === "all" ? all : ((Array.isArray(to) ? to : [to]) as number[]);
      if (!ids.every((id) => all.includes(id))) return invalid(`"to" must be "all", or ids from 0 to ${replicas - 1}`);
      return body === undefined ? invalid('"body" is missing') : { do: "send", to: distinct(ids), body };
    }
    case "execute": {
      if (!isObject(request)) return invalid('"request" must be a request');
      const [, client, number] = /^c(\d{1,9})\.(\d{1,15})$/.exec(String(request["id"])) ?? [];
      const { op } = request;
      const wrong = typeof op === "string" ? "id" : "op";
      if (client === undefined || typeof op !== "string")
        return invalid(`"request" must be a request, but its "${wrong}" is missing or wrong`);
      return { do: "execute", client: Number(client) as ClientId, timestamp: Number(number) as Timestamp, op };
    }
    case "timer":
      if (typeof name !== "string") return invalid('"name" must be a text');
      if (ms === null || (typeof ms === "number" && ms >= 1 && ms <= ONE_DAY_MS)) return { do: "timer", name, ms };
      return invalid(`"ms" must be a number from 1 to ${ONE_DAY_MS}, or null`);
    case "save":
      return state === undefined ? invalid('"state" is missing') : { do: "save", state, sync };
    case "append":
      return entry === undefined ? invalid('"entry" is missing') : { do: "append", entry, sync };
    case "fetch":
      return { do: "fetch" };
    case "fields": {
      const { fields } = action;
      const isTree = fields !== undefined && isShallow(fields);
      return isTree ? { do: "fields", fields } : invalid(`"fields" must be a tree of at most ${TREE_DEPTH_MAX} levels`);
    }
    case "declare": {
      const declared = readDeclaration(action);
      return typeof declared === "string" ? invalid(declared) : { do: "declare", ...declared };
    }
    case "decide":
    case "round":
    case "lock":
    case "vote": {
      const report = readReport(action);
      return typeof report === "string" ? invalid(report) : report;
    }
    default:
      return `"do" must be one of ${Object.keys(EXAMPLES).join(", ")}`;
  }
}

function readReport(action: JsonObject): Action | string {
  const { height, round, value, type } = action;
  const noValue = `"value" must be a text of 1 to ${VALUE_LENGTH_MAX} characters`;
  if (!isWhole(height)) return '"height" must be a whole number from 0 to 2^53';
  if (action["do"] === "decide") {
    const requests = action["requests"] ?? [];
    if (!Array.isArray(requests) || requests.some((each) => askedIn(each) === null))
      return '"requests" must be a list of entries of the pool';
    return isName(value) ? { do: "decide", height, value, requests, block: action["block"] ?? null } : noValue;
  }
  if (!isWhole(round)) return '"round" must be a whole number from 0 to 2^53';
  if (action["do"] === "round") return { do: "round", height, round };
  if (action["do"] === "lock") return value === null || isName(value) ? { do: "lock", height, round, value } : noValue;
  if (!isName(type)) return '"type" must be the type of the message';
  return isName(value) ? { do: "vote", height, round, type, value } : noValue;
}
