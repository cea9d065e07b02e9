import { isObject } from "@bft/core";
import { INVENTED } from "./invention.ts";
import { TWIN, VERSATILE } from "./lie-effects.ts";
import type { JsonObject } from "./lines.ts";

/** What bft can do for a program. It must ask for these, because earlier programs don't expect further fields. */
const HELP = ["time", "pool", "blocks", "role"] as const;

/** What a program says about itself in answer to `init` (docs/reference/adapter-protocol.md). */
export interface Declaration {
  readonly tolerates: "crashes" | "lies";
  readonly uses: readonly (typeof HELP)[number][];
  /** True if its messages are its own bytes, with its own signatures. It is no use to edit them. */
  readonly signs: boolean;
  /** False if it keeps no votes on disk. A replica that starts again is then faulty. */
  readonly restarts: boolean;
  /** True if it weighs votes by the `stakes` in `init`. */
  readonly stakes: boolean;
  /** The lies that it tells on request: their names, and what they do. */
  readonly lies: Readonly<Record<string, string>>;
  /** The types of messages that one decision needs, in their order. By default, bft infers them. */
  readonly phases?: readonly string[];
  /** About how long its first round waits. By default, bft measures that. */
  readonly timeoutMs?: number;
  /** True if a further `init` line makes its process as good as new. */
  readonly resets?: true;
  /** True if it answers `show` and `forge`, so that bft can invent lies. */
  readonly fields?: true;
  /** True if it gets decided blocks only in answer to `fetch`. */
  readonly asksForBlocks?: true;
  /** True if deciding a height twice is a violation. */
  readonly deliversOnce?: true;
  /** What an adapter filters, repairs, replaces or never sends, unlike a real node of its engine. */
  readonly notTested?: readonly string[];
}

/** The names of the lies that need the program's help. */
export function liesOffered(declared: Declaration | null): readonly string[] {
  return [...Object.keys(declared?.lies ?? {}), ...(declared?.fields ? [INVENTED] : [])];
}

const LIES_MAX = 50;
const PHASES_MAX = 16;
const NOT_TESTED_MAX = { texts: 50, characters: 300 };
const TIMEOUT_MS_MAX = 3_600_000;
/** These names mean something else in `--behaviour`. */
const TAKEN = ["any", TWIN, VERSATILE];
const NAME = /^[a-z][a-z0-9-]{0,39}$/;

/** Returns a text if something is wrong. */
export function readDeclaration(action: JsonObject): Declaration | string {
  const { tolerates } = action;
  // Go writes null for an empty list or map.
  const [uses, lies] = [action["uses"] ?? [], action["lies"] ?? {}];
  const [signs, restarts] = [action["signs"] ?? false, action["restarts"] ?? true];
  if (tolerates !== "crashes" && tolerates !== "lies") return '"tolerates" must be "crashes" or "lies"';
  if (!Array.isArray(uses) || !uses.every((each) => HELP.includes(each)))
    return `"uses" must be a list with some of ${HELP.map((each) => `"${each}"`).join(", ")}`;
  if (typeof signs !== "boolean" || typeof restarts !== "boolean") return '"signs" and "restarts" must be true or false';
  const stakes = action["stakes"] ?? false;
  if (typeof stakes !== "boolean") return '"stakes" must be true or false';
  if (stakes && tolerates !== "lies") return '"stakes" needs "tolerates":"lies"';
  if (!isObject(lies) || Array.isArray(lies) || !Object.values(lies).every((summary) => typeof summary === "string"))
    return '"lies" must be an object that says for each name what this lie does';
  const names = Object.keys(lies);
  if (names.length > LIES_MAX || names.some((name) => !NAME.test(name) || TAKEN.includes(name)))
    return `there can be ${LIES_MAX} lies, with names of small letters, digits and hyphens, other than ${TAKEN.join(", ")}`;
  const hints = readHints(action);
  if (typeof hints === "string") return hints;
  if (hints.fields && names.includes(INVENTED)) return `with "fields", no lie can have the name ${INVENTED}`;
  const omissions = readNotTested(action);
  if (typeof omissions === "string") return omissions;
  const blocks = readAboutBlocks(action);
  if (typeof blocks === "string") return blocks;
  return { ...hints, ...omissions, ...blocks, tolerates, uses, signs, restarts, stakes, lies: lies as Declaration["lies"] };
}

function readAboutBlocks(action: JsonObject): Pick<Declaration, "asksForBlocks" | "deliversOnce"> | string {
  const asksForBlocks = action["asksForBlocks"] ?? false;
  const deliversOnce = action["deliversOnce"] ?? false;
  if (typeof asksForBlocks !== "boolean" || typeof deliversOnce !== "boolean")
    return '"asksForBlocks" and "deliversOnce" must be true or false';
  return { ...(asksForBlocks && { asksForBlocks }), ...(deliversOnce && { deliversOnce }) };
}

function readNotTested({ notTested = null }: JsonObject): Pick<Declaration, "notTested"> | string {
  if (notTested === null) return {};
  const { texts, characters } = NOT_TESTED_MAX;
  const isText = (each: unknown) => typeof each === "string" && each.trim() !== "" && each.length <= characters;
  if (Array.isArray(notTested) && notTested.length <= texts && notTested.every(isText)) return { notTested };
  return `"notTested" must list up to ${texts} texts of 1 to ${characters} characters, such as ["the mempool"]`;
}

function readHints(action: JsonObject): Pick<Declaration, "phases" | "timeoutMs" | "resets" | "fields"> | string {
  const [phases, timeoutMs, resets] = [action["phases"] ?? [], action["timeoutMs"] ?? 0, action["resets"] ?? false];
  const isType = (each: unknown) => typeof each === "string" && /^\S{1,100}$/.test(each);
  if (!Array.isArray(phases) || phases.length > PHASES_MAX || !phases.every(isType) || new Set(phases).size < phases.length)
    return `"phases" must list up to ${PHASES_MAX} different types of messages, such as ["proposal","prevote","precommit"]`;
  if (typeof timeoutMs !== "number" || timeoutMs < 0 || timeoutMs > TIMEOUT_MS_MAX)
    return `"timeoutMs" must be a number of milliseconds, up to ${TIMEOUT_MS_MAX}`;
  if (typeof resets !== "boolean") return '"resets" must be true or false';
  const fields = action["fields"] ?? false;
  if (typeof fields !== "boolean") return '"fields" must be true or false';
  const abilities = { ...(resets && { resets }), ...(fields && { fields }) };
  return { ...(phases.length > 0 && { phases }), ...(timeoutMs >= 1 && { timeoutMs }), ...abilities };
}
