import { runInNewContext } from "node:vm";
import { bft } from "@bft/basics/commands";
import { ClusterError } from "@bft/basics/errors";
import { manualPage } from "@bft/basics/manual";
import * as v from "valibot";
import { FLAGS } from "./abci/messages.ts";
import { asBuffer } from "./abci/protobuf.ts";
import { problemOf } from "./answers.ts";
import type { ExtendedCommit, LyingValidator, ValidatorLie } from "./interface.ts";
import type { AppLie, LieVariant } from "./lies/lie.ts";
import { defaultExportIn, placeOfIssue } from "./system.ts";

/** The function runs in the supervisor, so an endless loop would halt all links. */
const CALL_MS = 10_000;

const fileSchema = v.pipe(
  v.strictObject({
    ...v.entriesFromList(["proposal", "commit", "extension"], v.optional(v.function())),
    ...v.entriesFromList(["isLate", "mustBeRefused"], v.optional(v.boolean())),
  } satisfies Record<keyof ValidatorLie, v.GenericSchema>),
  v.check((lie) => Boolean(lie.proposal ?? lie.commit ?? lie.extension), "it needs proposal(), commit() or extension()"),
  v.check((lie) => !lie.isLate || lie.extension !== undefined, "only an extension() can be late"),
  v.check((lie) => !(lie.isLate && lie.mustBeRefused), "nobody can refuse a late extension; judge its effect with --invariant"),
);

const bytes = v.pipe(
  v.union([v.string(), v.instance(Uint8Array)], "expected a string or a Uint8Array"),
  v.transform((value) => (typeof value === "string" ? Buffer.from(value) : asBuffer(value))),
);

const commit: v.GenericSchema<unknown, ExtendedCommit> = v.object({
  round: v.pipe(v.number(), v.safeInteger()),
  votes: v.array(
    v.object({
      address: v.pipe(v.string(), v.regex(/^([\da-f]{2})*$/i, "expected hexadecimal digits")),
      power: v.pipe(v.bigint(), v.minValue(-(2n ** 63n)), v.maxValue(2n ** 63n - 1n)),
      flag: v.picklist(FLAGS),
      extension: bytes,
      signature: bytes,
    }),
  ),
});

/** @param name the file as the user has named it */
export function loadOwnLie(file: string, name = file): AppLie {
  const lie = defaultExportIn(file, "bad-lie", "the lie's file");
  const { issues } = v.safeParse(fileSchema, lie);
  if (issues !== undefined || typeof lie === "function") {
    const problem = issues && typeof lie === "object" ? problemOf(issues) : "its default export is no object";
    const next = `for an example: ${bft`new lie mine --node`} (${manualPage("app-simulation")})`;
    const place = (issues && placeOfIssue(file, issues)) ?? name;
    throw new ClusterError("bad-lie", `${place} is no lie for a validator: ${problem}; ${next}`);
  }
  const own = lie as ValidatorLie;
  return {
    name,
    summary: "your own lie",
    lacks:
      own.proposal || own.commit ? "the file has changed nothing" : "the file has changed nothing, or its result was too large",
    ...(own.proposal && { proposal: [variantOf<readonly Buffer[]>(own, "proposal", v.array(bytes))] }),
    ...(own.commit && { commit: [variantOf(own, "commit", commit)] }),
    ...(own.extension && { extension: [variantOf(own, "extension", bytes)] }),
    needs: own.proposal ? [] : [own.commit ? "injection" : "extensions"],
    isLate: own.isLate === true,
    mustBeRefused: own.mustBeRefused === true,
  };
}

const OBJECTS = { proposal: "its proposal", commit: "the votes", extension: "its vote extension" };

/** The function gets copies, because the liar still needs the truth if the function changes its argument. */
function variantOf<Value>(
  lie: ValidatorLie,
  name: keyof typeof OBJECTS,
  schema: v.GenericSchema<unknown, Value>,
): LieVariant<Value> {
  return (honest, random, { height, address, mempool, olderBlocks }) => {
    const liar: LyingValidator = { height, address, mempool, olderBlocks, random: () => random.next() };
    const call = () => Reflect.apply(lie[name] as never, lie, [structuredClone(honest), liar]);
    const result: unknown = runInNewContext("call()", { call }, { timeout: CALL_MS });
    if (result === undefined) return null;
    const { issues, output } = v.safeParse(schema, result);
    if (issues !== undefined) throw new Error(`the result of ${name}() is not valid (${problemOf(issues)})`);
    return { value: output, text: `changed ${OBJECTS[name]}` };
  };
}
