import { InvariantError } from "./invariant.js";
import type { OperationResult } from "./machine.js";
import {
  OperationError,
  reasonOf,
  refused,
  type Service,
  type ServiceBuilder,
  STORE_CALL_STEPS,
  type StepBudget,
  succeeded,
} from "./service.js";
import { type MerkleStore, PrefixStore, type Store } from "./store/store.js";
import { jsonIn } from "./wire/text.js";

/**
 * The operator can change the code of the service while the cluster runs. The new code travels in ordinary requests and becomes a
 * part of the replicated state. So it takes effect after the same request on every replica, whatever the protocol, and replicas
 * that recover or join later have it, too.
 */
const MARK = "\0code ";

/**
 * A piece has up to 8192 code points, so that it fits into a request and into a leaf of the state tree. A piece never ends between the two
 * halves of a surrogate pair, because the store would refuse it.
 */
const PIECE = /.{1,8192}/gsu;
const PIECES_MAX = 2_000;

export type ServiceHost = Readonly<{ service: Service; store: MerkleStore }>;

type Command =
  | readonly ["piece", version: number, index: number | typeof FINAL, text: string]
  | readonly ["start", version: number, pieces: number, digest: string];

/** The key of the name of the version that is in use. Missing until the code changes for the first time. */
const NOW = "now";
/**
 * If an order has this piece, a refusal is final: the order's version number is used up, so nobody can replay the order later, when the data
 * would allow it. Earlier releases neither send the piece nor know the rule.
 */
const FINAL = "final";
/** The key of the latest version number that was used, and of the count of refused orders. Missing until the first final refusal. */
const REFUSED = "refused";

function codeStore(tree: MerkleStore): Store {
  return new PrefixStore(tree, "u/", Number.POSITIVE_INFINITY);
}

/**
 * The result of this operation is the latest version number that was used, a space, and the code's digest if the operator's signature is known.
 * If there were final refusals, their count follows.
 */
export const CODE_VERSION_OPERATION = MARK;

export function isCodeOperation(operation: string): boolean {
  return operation.startsWith(MARK);
}

/**
 * Returns the operations that replace version `before` of the code. Each of them needs a request of its own.
 * @param digest a hash of the code @param sign signs as the operator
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

/** Returns the number of the version that this state uses. The code with which the cluster began is version 0. */
function codeVersionIn(tree: MerkleStore): number {
  return Number.parseInt(codeStore(tree).get(NOW) ?? "0", 10);
}

/** Returns the code that this state uses, or null if it has never changed. */
export function codeIn(tree: MerkleStore): string | null {
  const store = codeStore(tree);
  const now = store.get(NOW);
  return now === undefined ? null : assembled(store, now);
}

/** Removes all versions of the code except `kept`. Without `kept`, also forgets which version was in use. */
export function forgetCode(tree: MerkleStore, kept: number | null = null): void {
  const store = codeStore(tree);
  for (const [key] of store.scan("", null, Number.POSITIVE_INFINITY))
    if (kept === null || (key !== NOW && !key.startsWith(`${kept}/`))) store.delete(key);
}

/**
 * Returns the service with the code that this state uses. The state can come from another machine, so the code runs only if the operator
 * has started it. @throws OperationError if the code must not run, or cannot be loaded
 */
export function serviceNow({ service, store: tree }: ServiceHost): Service {
  const { builder } = service;
  if (builder === undefined) return service;
  const now = codeStore(tree).get(NOW);
  if (now === undefined) return service;
  return builder.serviceOf(now, () => (isSigned(now) ? provenCode : codeNamed)(builder, tree, now));
}

/**
 * Whether `name` contains the operator's signature, which earlier releases omitted. Replicas still execute unsigned code, but they don't accept it
 * in a state that comes from a single replica.
 */
function isSigned(name: string): boolean {
  return name.split(" ").length > 3;
}

/** False if `serviceNow` would throw, or would do so after a restart. */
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

/** @throws OperationError unless the operator has started exactly this code */
function provenCode(builder: ServiceBuilder, tree: MerkleStore, name: string): string {
  const [version, pieces, digest = "", signature = ""] = name.split(" ");
  const command: Command = ["start", Number(version), Number(pieces), digest];
  if (!builder.isFromOperator(JSON.stringify(command), signature))
    throw new OperationError("only the operator can change the code");
  return codeNamed(builder, tree, name);
}

/** @throws OperationError if the pieces don't have the digest in `name` */
function codeNamed({ digestOf }: ServiceBuilder, tree: MerkleStore, name: string): string {
  const code = assembled(codeStore(tree), name);
  // Some pieces can come from another attempt to change the code.
  if (digestOf(code) !== name.split(" ")[2])
    throw new OperationError("somebody else has sent other code at the same time; try again");
  return code;
}

/** `name` consists of the version's number, its number of pieces, its digest and the operator's signature. */
function assembled(store: Store, name: string): string {
  const [version = "", pieces = ""] = name.split(" ");
  return Array.from({ length: Number(pieces) }, (_, index) => store.get(`${version}/${index}`) ?? "").join("");
}

/** Executes an operation that changes the code. `data` is the service's part of the store. If the operation fails, the old code stays. */
export function changeCode(host: ServiceHost, data: Store, steps: StepBudget, operation: string): OperationResult {
  return orUndone(host.store, () => orderedCode(host, data, steps, operation));
}

function orderedCode(host: ServiceHost, data: Store, steps: StepBudget, operation: string): OperationResult {
  const { builder } = host.service;
  const [signature = ""] = operation.slice(MARK.length).split(" ", 1);
  const text = operation.slice(MARK.length + signature.length + 1);
  steps.use(STORE_CALL_STEPS + text.length);
  const store = codeStore(host.store);
  const now = store.get(NOW) ?? "";
  const current = codeVersionIn(host.store);
  const [latest = current, refusals = 0] = store.get(REFUSED)?.split(" ").map(Number) ?? [];
  const inUse = isSigned(now) ? now.split(" ")[2] : "";
  if (operation === CODE_VERSION_OPERATION) return succeeded(`${latest} ${inUse}${refusals === 0 ? "" : ` ${refusals}`}`);
  if (builder === undefined) return refused("the code of this service cannot change");
  if (!builder.isFromOperator(text, signature)) return refused("only the operator can change the code");
  const command = jsonIn(text) as Command;
  const version = command[1];
  if (version !== latest + 1)
    return refused(
      refusals === 0 ? `the service already has version ${current}; try again` : "this order is out of date; try again",
    );
  if (command[0] === "piece") {
    store.put(`${version}/${command[2]}`, command[3]);
    return succeeded(null);
  }
  const [, , pieces, digest] = command;
  const name = `${version} ${pieces} ${digest} ${signature}`;
  const result = orUndone(host.store, () => {
    // Check the pieces even if the builder has cached this version. Otherwise, replicas with different caches could disagree.
    const code = provenCode(builder, host.store, name);
    const next = builder.serviceOf(name, () => code);
    // Don't migrate if the operator starts the same code again, because the data already has the new form.
    if (digest !== now.split(" ")[2]) next.migrate?.(data, steps);
    store.put(NOW, name);
    return succeeded(`version ${version - refusals}`);
  });
  if (!result.ok && store.get(`${version}/${FINAL}`) === undefined) return result;
  // Remove the other versions. A replica that replays its log begins with a state that contains the code that it needs.
  forgetCode(host.store, result.ok ? version : current);
  if (!result.ok || refusals > 0) store.put(REFUSED, `${version} ${refusals + (result.ok ? 0 : 1)}`);
  return result;
}

/** If the work throws, the operation fails with the same result on every correct replica, and changes nothing. */
function orUndone(store: MerkleStore, work: () => OperationResult): OperationResult {
  let result = refused("");
  try {
    store.attempt(() => {
      result = work();
      return true;
    });
    return result;
  } catch (error) {
    if (error instanceof InvariantError) throw error;
    return refused(reasonOf(error));
  }
}
