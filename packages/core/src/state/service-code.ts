import { InvariantError } from "../base/invariant.ts";
import { jsonIn, splitOnce } from "../base/wire/text.ts";
import {
  OperationError,
  type OperationResult,
  reasonOf,
  refused,
  type Service,
  type ServiceBuilder,
  STORE_CALL_STEPS,
  type StepBudget,
  succeeded,
} from "./service.ts";
import { type MerkleStore, PrefixStore, type Store } from "./store/store.ts";

/**
 * The operator can change the service's code while the cluster runs.
 * The code travels in ordinary requests and becomes part of the replicated state.
 * So every replica switches to it after the same request, even a replica that recovers or joins later.
 */
const MARK = "\0code ";

/**
 * A piece fits into a request and into a leaf of the state tree.
 * It never splits a surrogate pair, which the store would refuse.
 */
const PIECE = /.{1,8192}/gsu;
const PIECES_MAX = 2_000;

const NOT_THE_OPERATOR = "only the operator can change the code";

export type ServiceHolder = Readonly<{ service: Service; store: MerkleStore }>;

type Command =
  | readonly ["piece", version: number, index: number | typeof FINAL, text: string]
  | readonly ["start", version: number, pieces: number, digest: string];

/**
 * This key holds the name of the current version: `<number> <pieces> <digest> <operator's signature>`.
 * The key is missing while the cluster has its first code, which is version 0.
 */
const NOW = "now";
/**
 * If the new code fails to start and an empty piece with this index is present, the version number is used up (a final
 * refusal). Otherwise, somebody could replay the signed commands later, and start the code after all.
 * Earlier releases don't know this rule.
 */
const FINAL = "final";
/** After the first final refusal, this key holds `<latest used version number> <count of refusals>`. */
const REFUSED = "refused";

function codeStore(tree: MerkleStore): Store {
  return new PrefixStore(tree, "u/", Number.POSITIVE_INFINITY);
}

/** Its result is `<latest used version number> <digest, if the code is signed> <count of final refusals, if any>`. */
export const CODE_VERSION_OPERATION = MARK;

export function isCodeOperation(operation: string): boolean {
  return operation.startsWith(MARK);
}

/**
 * Returns the operations that replace version `before`. Each needs a request of its own. `sign` signs as the operator.
 */
export function codeOperations(
  before: number,
  code: string,
  digest: string,
  sign: (command: string) => string,
): readonly string[] {
  const pieces = code.match(PIECE) ?? [];
  if (pieces.length > PIECES_MAX) throw new RangeError(`the code has more than ${PIECES_MAX} pieces of 8192 characters`);
  const version = before + 1;
  const commands: readonly Command[] = [
    ["piece", version, FINAL, ""],
    ...pieces.map((text, index): Command => ["piece", version, index, text]),
    ["start", version, pieces.length, digest],
  ];
  return commands.map((command) => {
    const text = JSON.stringify(command);
    return `${MARK}${sign(text)} ${text}`;
  });
}

export function codeIn(tree: MerkleStore): string | null {
  const store = codeStore(tree);
  const now = store.get(NOW);
  return now === undefined ? null : assembled(store, now);
}

/** Removes all versions except `kept`. Without `kept`, also forgets which version was in use. */
export function forgetCode(tree: MerkleStore, kept: number | null = null): void {
  const store = codeStore(tree);
  for (const [key] of store.scan("", null, Number.POSITIVE_INFINITY))
    if (kept === null || (key !== NOW && !key.startsWith(`${kept}/`))) store.delete(key);
}

/**
 * The state can come from another machine, so the code must be the operator's.
 * @throws OperationError if the code must not run, or cannot be loaded
 */
export function serviceNow({ service, store: tree }: ServiceHolder): Service {
  const { builder } = service;
  if (builder === undefined) return service;
  const now = codeStore(tree).get(NOW);
  if (now === undefined) return service;
  return builder.serviceOf(now, () => (isSigned(now) ? provenCode(builder, tree, now) : codeNamed(builder, tree, now)));
}

/**
 * Earlier releases omitted the signature.
 * Replicas still run unsigned code, but refuse it if one replica alone vouches for the state.
 */
function isSigned(name: string): boolean {
  return name.split(" ").length > 3;
}

/** Unlike `serviceNow`, this refuses unsigned code, and checks even a cached version. */
export function hasUsableCode(tree: MerkleStore, { builder }: Service): boolean {
  const now = codeStore(tree).get(NOW);
  if (builder === undefined || now === undefined) return true;
  try {
    const code = provenCode(builder, tree, now);
    builder.serviceOf(now, () => code);
    return true;
  } catch {
    return false;
  }
}

function provenCode(builder: ServiceBuilder, tree: MerkleStore, name: string): string {
  const [version, pieces, digest = "", signature = ""] = name.split(" ");
  const command: Command = ["start", Number(version), Number(pieces), digest];
  if (!builder.isFromOperator(JSON.stringify(command), signature)) throw new OperationError(NOT_THE_OPERATOR);
  return codeNamed(builder, tree, name);
}

function codeNamed({ digestOf }: ServiceBuilder, tree: MerkleStore, name: string): string {
  const code = assembled(codeStore(tree), name);
  // Some pieces can come from another attempt to change the code.
  if (digestOf(code) !== name.split(" ")[2])
    throw new OperationError("somebody else has sent other code at the same time; try again");
  return code;
}

function assembled(store: Store, name: string): string {
  const [version = "", pieces = ""] = name.split(" ");
  return Array.from({ length: Number(pieces) }, (_, index) => store.get(`${version}/${index}`) ?? "").join("");
}

/** `data` is the service's part of the store. */
export function changeCode(holder: ServiceHolder, data: Store, steps: StepBudget, operation: string): OperationResult {
  return orUndone(holder.store, () => orderedCode(holder, data, steps, operation));
}

function orderedCode(holder: ServiceHolder, data: Store, steps: StepBudget, operation: string): OperationResult {
  const { builder } = holder.service;
  const [signature, text = ""] = splitOnce(operation.slice(MARK.length));
  steps.use(STORE_CALL_STEPS + text.length);
  const store = codeStore(holder.store);
  const now = store.get(NOW) ?? "";
  const current = Number.parseInt(store.get(NOW) ?? "0", 10);
  const [latest = current, refusals = 0] = store.get(REFUSED)?.split(" ").map(Number) ?? [];
  const digestInUse = now.split(" ")[2];
  if (operation === CODE_VERSION_OPERATION) {
    const answer = `${latest} ${isSigned(now) ? digestInUse : ""}`;
    return succeeded(refusals === 0 ? answer : `${answer} ${refusals}`);
  }
  if (builder === undefined) return refused("the code of this service cannot change");
  if (!builder.isFromOperator(text, signature)) return refused(NOT_THE_OPERATOR);
  const command = jsonIn(text) as Command;
  const version = command[1];
  if (version !== latest + 1) {
    const why = refusals === 0 ? `the service already has version ${current}` : "this order is out of date";
    return refused(`${why}; try again`);
  }
  if (command[0] === "piece") {
    store.put(`${version}/${command[2]}`, command[3]);
    return succeeded(null);
  }
  const [, , pieces, digest] = command;
  const name = `${version} ${pieces} ${digest} ${signature}`;
  const result = orUndone(holder.store, () => {
    // Check the code even if this version is cached. Otherwise, replicas with different caches could disagree.
    const code = provenCode(builder, holder.store, name);
    const next = builder.serviceOf(name, () => code);
    // If the operator starts the same code again, the data already has the new form.
    if (digest !== digestInUse) next.migrate?.(data, steps);
    store.put(NOW, name);
    return succeeded(`version ${version - refusals}`);
  });
  if (!result.ok && store.get(`${version}/${FINAL}`) === undefined) return result;
  // No replica needs the other versions, because each saved state contains its own code.
  forgetCode(holder.store, result.ok ? version : current);
  if (!result.ok || refusals > 0) store.put(REFUSED, `${version} ${refusals + (result.ok ? 0 : 1)}`);
  return result;
}

function orUndone(store: MerkleStore, work: () => OperationResult): OperationResult {
  try {
    return store.attempt(work, () => true);
  } catch (error) {
    if (error instanceof InvariantError) throw error;
    return refused(reasonOf(error));
  }
}
