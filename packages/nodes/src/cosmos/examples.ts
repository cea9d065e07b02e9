import { statSync } from "node:fs";
import { join } from "node:path";
import { decodeText, jsonProblem } from "@bft/basics/decode";
import { ClusterError, reasonOf } from "@bft/basics/errors";
import { isLitter, namesIn, readUpTo } from "@bft/basics/files";
import * as v from "valibot";
import { oneLine } from "../answers.ts";
import { type LoadPlan, messageSchema } from "./plan.ts";

/** A contract can have 800 kB, and base64 adds a third. */
const FILE_BYTES_MAX = 4 << 20;
const FILES_MAX = 200;

const exampleSchema = v.looseObject({ body: v.looseObject({ messages: v.pipe(v.array(messageSchema), v.nonEmpty()) }) });
const ADVICE = "save one transaction in each file, as your chain's command tx … --generate-only prints it";

/** Reads one file, or the files `*.json` of a folder, in the order of the numbers and letters in their names. */
export async function readExamples(path: string): Promise<LoadPlan["examples"]> {
  const refusal = (file: string, why: string) => new ClusterError("refused", `--examples: ${file}: ${oneLine(why)}`);
  const entry = statSync(path, { throwIfNoEntry: false });
  if (entry === undefined) throw refusal(path, "there is no such file or folder");
  const isExample = (name: string) => /\.json$/i.test(name) && !isLitter(name);
  const names = entry.isDirectory() ? namesIn(path).filter(isExample) : null;
  const files = names?.sort(new Intl.Collator("en", { numeric: true }).compare).map((name) => join(path, name)) ?? [path];
  if (files.length === 0) throw refusal(path, "the folder has no file whose name ends in .json");
  if (files.length > FILES_MAX) throw refusal(path, `the folder has more than ${FILES_MAX} examples`);

  const examples: LoadPlan["examples"] = [];
  for (const file of files) {
    const messages = await messagesIn(file).catch((error: unknown) => Promise.reject(refusal(file, reasonOf(error))));
    examples.push({ source: file, messages });
  }
  return examples;
}

async function messagesIn(file: string) {
  const bytes = readUpTo(file, FILE_BYTES_MAX);
  if (bytes === null) throw new Error(`it has more than ${FILE_BYTES_MAX >> 20} MB`);
  const text = decodeText(bytes);
  const problem = await jsonProblem(text);
  if (problem !== null) throw new Error(`${problem}; ${ADVICE}`);
  const { success, output } = v.safeParse(exampleSchema, JSON.parse(text));
  if (!success) throw new Error(`it has no body.messages; ${ADVICE}`);
  return output.body.messages;
}
