import { once } from "node:events";
import { Agent, type IncomingMessage, request } from "node:http";
import { jsonIn } from "@bft/core";
import * as v from "valibot";
import { LOOPBACK } from "../ports.js";
import { natural } from "../text.js";

// What nodes answer is hostile, and a node's file passes it on. So all of it is bounded and checked here.

const ANSWER_BYTES_MAX = 32 << 20;
const LINE_MAX = 300;

/** Shortens a text, and removes colours and other control characters, which could change what a terminal shows. */
export function oneLine(text: string): string {
  const plain = text
    .replace(/\p{Cc}\[[\d;]*m/gu, "")
    .replace(/[\p{Cc}\s]+/gu, " ")
    .trim();
  return plain.length > LINE_MAX ? `${plain.slice(0, LINE_MAX)}…` : plain;
}

export function problemOf([issue]: readonly [v.BaseIssue<unknown>, ...unknown[]]): string {
  const path = v.getDotPath(issue);
  if (path === null) return oneLine(issue.message);
  if (issue.expected === "never") return oneLine(`there is no field ${path}`);
  return oneLine(issue.input === undefined ? `${path} is missing` : `${path}: ${issue.message}`);
}

const word = (max: number) => v.pipe(v.string(), v.nonEmpty(), v.maxLength(max), v.regex(/^\P{Cc}*$/u));
const atMost = <Item extends v.GenericSchema>(max: number, item: Item) => v.pipe(v.array(item), v.maxLength(max));

/** What each function of a node's file must return, in a cluster of this size. */
export function answerSchemas(replicas: number) {
  const replica = v.pipe(natural, v.maxValue(replicas - 1));
  const votes = v.pipe(v.record(word(16), atMost(replicas, v.nullable(word(200)))), v.maxEntries(4));
  const command = v.strictObject({
    words: v.pipe(v.array(v.string()), v.nonEmpty()),
    env: v.exactOptional(v.record(v.string(), v.string())),
    cwd: v.exactOptional(v.string()),
    opens: v.exactOptional(v.pipe(natural, v.maxValue(65_535))),
  });
  return {
    commands: v.pipe(atMost(8, command), v.nonEmpty()),
    setUpTwin: v.unknown(),
    height: natural,
    isReady: v.boolean(),
    blockAt: v.object({
      hash: word(200),
      operations: v.optional(v.array(v.string())),
      evidence: v.optional(atMost(10_000, v.object({ replica, height: natural })), []),
    }),
    submit: v.object({
      height: v.pipe(natural, v.minValue(1)),
      ok: v.optional(v.boolean(), true),
      result: v.optional(v.pipe(v.string(), v.transform(oneLine)), ""),
    }),
    position: v.object({
      height: natural,
      round: natural,
      step: word(40),
      // An application can add validators that are none of our replicas.
      leader: v.fallback(v.nullable(replica), null),
      votes: v.optional(votes, {}),
    }),
  };
}

type Schemas = ReturnType<typeof answerSchemas>;

/** The checked result of each function of a node's file. */
export type Answers = { readonly [Name in keyof Schemas]: v.InferOutput<Schemas[Name]> };

/** Closes idle connections before most servers do. Otherwise, a request could meet a connection that is closing. */
const agent = new Agent({ keepAlive: true, timeout: 2000 });

/** Follows no redirection, so a node cannot send this process elsewhere. */
export async function askOverHttp(port: number, path: string, body: unknown, signal?: AbortSignal): Promise<unknown> {
  const posting = body !== undefined && { method: "POST", headers: { "content-type": "application/json" } };
  const asking = request({ host: LOOPBACK, port, path, agent, signal, ...posting });
  asking.on("error", () => undefined).end(JSON.stringify(body));
  const [response] = (await once(asking, "response")) as [IncomingMessage];
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response) {
    bytes += chunk.length;
    if (bytes > ANSWER_BYTES_MAX) throw new Error(`the answer to ${path} has more than ${ANSWER_BYTES_MAX >> 20} MB`);
    chunks.push(chunk);
  }
  const text = Buffer.concat(chunks).toString();
  if ((response.statusCode ?? 0) >= 300) throw new Error(`HTTP status ${response.statusCode} for ${path}: ${oneLine(text)}`);
  const answer = jsonIn(text);
  if (answer === undefined) throw new Error(`the answer to ${path} is not JSON: ${oneLine(text)}`);
  return answer;
}
