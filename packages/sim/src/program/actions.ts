import { range } from "../collections.js";
import { isObject, type Json, type JsonObject } from "./lines.js";
import { ProgramError, shown } from "./program.js";

/** What a program can do in answer to a line (docs/course/protocol.md). */
export type Action =
  | { readonly do: "send"; readonly to: readonly number[]; readonly body: Json }
  | { readonly do: "execute"; readonly client: number; readonly number: number; readonly op: string }
  | { readonly do: "timer"; readonly name: string; readonly ms: number | null }
  | { readonly do: "save"; readonly state: Json; readonly sync: boolean }
  | { readonly do: "append"; readonly entry: Json; readonly sync: boolean }
  | { readonly do: "declare"; readonly tolerates: "crashes" | "lies" };

const EXAMPLES: Readonly<Record<Action["do"], string>> = {
  send: '{"do":"send","to":"all","body":{"type":"hello"}}',
  execute: '{"do":"execute","request":REQUEST}, where REQUEST is the whole line that you read',
  timer: '{"do":"timer","name":"progress","ms":500}, or "ms":null to stop it',
  save: '{"do":"save","state":{"view":1}}',
  append: '{"do":"append","entry":{"view":1,"seq":7}}',
  declare: '{"do":"declare","tolerates":"crashes"}',
};

/** A program cannot wait longer than a day. */
const TIMER_MS_MAX = 86_400_000;

/** Reads the answer to `line`. @throws ProgramError that says what is wrong, and how to write it */
export function readActions(answer: string, line: string, replicas: number): readonly Action[] {
  let actions: Json;
  try {
    actions = JSON.parse(answer);
  } catch {
    throw new ProgramError(`answered ${shown(line)} with ${shown(answer)}, which is not JSON${forPeople(answer)}`);
  }
  if (!Array.isArray(actions))
    throw new ProgramError(`answered ${shown(line)} with ${shown(answer)}; the answer must be a list of actions, such as []`);
  return actions.map((action: Json) => {
    const read = isObject(action) ? readAction(action, replicas) : "an action must be an object";
    if (typeof read !== "string") return read;
    throw new ProgramError(`answered ${shown(line)} with the action ${shown(JSON.stringify(action))}: ${read}`);
  });
}

/** A hint for an answer that doesn't even begin like JSON, because such an answer probably comes from a debugging print. */
function forPeople(answer: string): string {
  return /^\s*[[{]/.test(answer) ? "" : "; print what is for you to stderr";
}

/** Returns the reason if the action is invalid. */
function readAction(action: JsonObject, replicas: number): Action | string {
  const example = (kind: Action["do"], why: string) => `${why}; for example: ${EXAMPLES[kind]}`;
  switch (action["do"]) {
    case "send": {
      const { to, body } = action;
      const all = range(replicas);
      const ids = to === "all" ? all : Array.isArray(to) ? to : [to];
      if (!ids.every((id) => all.includes(id))) return example("send", `"to" must be "all", or ids from 0 to ${replicas - 1}`);
      return body === undefined ? example("send", '"body" is missing') : { do: "send", to: [...new Set(ids)], body };
    }
    case "execute": {
      const { request } = action;
      if (!isObject(request)) return example("execute", '"request" must be a request');
      const [, client, number] = /^c(\d{1,9})\.(\d{1,15})$/.exec(String(request["id"])) ?? [];
      const { op } = request;
      if (client === undefined || number === undefined || typeof op !== "string")
        return example(
          "execute",
          `"request" must be a request, but its "${typeof op === "string" ? "id" : "op"}" is missing or wrong`,
        );
      return { do: "execute", client: Number(client), number: Number(number), op };
    }
    case "timer": {
      const { name, ms } = action;
      if (typeof name !== "string") return example("timer", '"name" must be a text');
      const isValid = ms === null || (typeof ms === "number" && ms >= 1 && ms <= TIMER_MS_MAX);
      return isValid ? { do: "timer", name, ms } : example("timer", '"ms" must be a number from 1 on, or null');
    }
    case "save": {
      const { state, sync = true } = action;
      return state === undefined ? example("save", '"state" is missing') : { do: "save", state, sync: sync !== false };
    }
    case "append": {
      const { entry, sync = true } = action;
      return entry === undefined ? example("append", '"entry" is missing') : { do: "append", entry, sync: sync !== false };
    }
    case "declare": {
      const { tolerates } = action;
      if (tolerates !== "crashes" && tolerates !== "lies") return example("declare", '"tolerates" must be "crashes" or "lies"');
      return { do: "declare", tolerates };
    }
    default:
      return `"do" must be one of ${Object.keys(EXAMPLES).join(", ")}`;
  }
}
