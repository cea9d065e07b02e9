import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import { bft } from "@bft/basics/commands";
import { readJson } from "@bft/basics/decode";
import { ClusterError, orNull, reasonOf } from "@bft/basics/errors";
import { textIfThere } from "@bft/basics/files";
import {
  DamageError,
  getOrCreate,
  OperationError,
  rootDigest,
  SERVICES,
  type Service,
  type ServiceBuilder,
  type Snapshot,
  truthy,
} from "@bft/core";
import { type BuiltService, hasWholeScans, ModuleError, splitOrigin, UserService, WHOLE_SCANS } from "@bft/modules";
import type { Migration } from "@bft/modules/service-builder";
import { OPERATOR, type PublicKeys, sha256 } from "@bft/net";
import * as v from "valibot";
import { readState } from "../disk/state-file.ts";
import { type ClusterConfig, publicKeysOf, type ServiceModule } from "./config.ts";
import { readCode } from "./custom-module.ts";
import { remedyOf } from "./directory.ts";
import { asBuilt, withoutMigration } from "./migration.ts";
import { ClusterPaths } from "./paths.ts";

type OnEngineError = ((message: string) => void) | undefined;

/**
 * Returns the service with which the cluster began.
 * If the state contains newer code, the service executes that instead.
 */
export function serviceOf(dir: string, config: ClusterConfig, onEngineError?: OnEngineError): Service {
  const service = firstServiceOf(dir, config, onEngineError);
  const builder = builderOf(config, onEngineError);
  // A built-in service needs a builder too, because earlier releases could upgrade it.
  // Copy that service, because clusters share it.
  return config.module === null ? { ...service, builder } : Object.assign(service, { builder });
}

/** Like `serviceOf`, but never executes newer code. */
export function firstServiceOf(
  dir: string,
  { service: name, module }: Pick<ClusterConfig, "service" | "module">,
  onEngineError?: OnEngineError,
): Service {
  if (module === null) {
    const service = SERVICES.get(name);
    if (service === undefined) throw new RangeError(`unknown service ${name}`);
    return service;
  }
  const file = new ClusterPaths(dir).service;
  const next = () => remedyOf(dir, file, (copy) => sha256(copy) === module.digest);
  let code: Buffer;
  try {
    code = readCode(dir, file);
  } catch (error) {
    if (error instanceof ClusterError) throw error;
    throw new ClusterError("cluster-damaged", `the service cannot be read (${reasonOf(error)}); ${next()}`, { cause: error });
  }
  const digest = sha256(code);
  if (digest !== module.digest)
    throw new ClusterError(
      "cluster-damaged",
      `${file} is not the service that this cluster was created with: its digest is ${digest.slice(0, 12)}…, not ${module.digest.slice(0, 12)}…; ${next()}`,
    );
  return new UserService({ code: code.toString(), defaultName: name, onEngineError });
}

/** Clusters of earlier releases can lack an operator. */
function builderOf(config: ClusterConfig, onEngineError: OnEngineError): ServiceBuilder | undefined {
  if (config.operator === null) return undefined;
  const versions = new Map<string, Service>();
  // Cache the prepared key, because any client can send false signatures, and preparing it costs as much as five
  // checks.
  const keys = new Map<string, PublicKeys>();
  const isSigned = (clusterId: string, text: string, signature: string) => {
    const operatorOnly = getOrCreate(keys, clusterId, () => publicKeysOf({ ...config, clusterId, replicas: [], clients: [] }));
    return operatorOnly.verify("bft operator", OPERATOR, Buffer.from(text), Buffer.from(signature, "hex"));
  };
  return {
    // Also accept a command that the operator signed before the members changed.
    // Nobody can replay an old command, because each command names the version of the code that it replaces.
    isFromOperator: (command, signature) =>
      [config.clusterId, ...config.earlier].some((clusterId) => isSigned(clusterId, command, signature)),
    isOrderForNow: (order, signature) => isSigned(config.clusterId, order, signature),
    digestOf: codeDigest,
    serviceOf(version, code) {
      const service = versions.get(version) ?? builtFrom(code(), config.service, onEngineError);
      versions.delete(version);
      versions.set(version, service);
      const [oldest = ""] = versions.keys();
      if (versions.size > VERSIONS_KEPT) versions.delete(oldest);
      return service;
    },
  };
}

const VERSIONS_KEPT = 4;

export function codeDigest(code: string): string {
  return sha256(Buffer.from(code));
}

function builtFrom(code: string, defaultName: string, onEngineError: OnEngineError): Service {
  try {
    return new UserService({ code, defaultName, onEngineError });
  } catch (error) {
    // Don't pass on messages of the JavaScript engine, because they can differ between replicas.
    throw new OperationError(error instanceof ModuleError ? `the module ${error.message}` : "the new code cannot be loaded");
  }
}

/** The migrations of all earlier code. Missing in earlier releases. */
export const migrationsSchema = v.optional(v.array(v.object({ own: v.string(), helpers: v.string() })), []);

/** `bft service upgrade` notes the new code in a file, so that other commands can describe the service. */
const inUseSchema = v.object({
  name: v.string(),
  code: v.string(),
  sources: v.array(v.object({ path: v.string(), digest: v.string() })),
  migrations: migrationsSchema,
});

/** Relative paths let people move the cluster's folder together with the sources. */
export function relativeTo(dir: string, sources: ServiceModule["sources"]): ServiceModule["sources"] {
  return sources.map(({ path, digest }) => ({ path: relative(resolve(dir), path), digest }));
}

export function noteServiceInUse(
  dir: string,
  { name, code, sources }: Pick<BuiltService, "name" | "code"> & Pick<ServiceModule, "sources">,
  migrations: readonly Migration[] = [],
): void {
  const text = JSON.stringify({ name, code, sources: relativeTo(dir, sources), migrations });
  writeFileSync(new ClusterPaths(dir).serviceInUse, text, { mode: 0o600 });
}

export function serviceInUse(dir: string, config: ClusterConfig): Pick<Service, "name" | "usage" | "examples"> {
  const found = readInUse(dir);
  return found === null ? firstServiceOf(dir, config) : openUserService(found);
}

function readInUse(dir: string): v.InferOutput<typeof inUseSchema> | null {
  const file = new ClusterPaths(dir).serviceInUse;
  return existsSync(file) ? readJson(inUseSchema, readCode(dir, file).toString()) : null;
}

/** The builds of the same code that a cluster might run. They differ only in the lines that they name in errors. */
export function buildsLike(dir: string, built: string): readonly string[] {
  const { code } = splitOrigin(built);
  const known = truthy([textIfThere(new ClusterPaths(dir).service), readInUse(dir)?.code]);
  const isLike = (each: string) => hasWholeScans(each) && splitOrigin(asBuilt(each)).code === code;
  return [built, code, withoutMigration(built), ...known.filter(isLike)];
}

/** The code that this folder takes to be in use, and the migrations of the code before it. */
export function notedCode(dir: string): Readonly<{ code: string | null; migrations: readonly Migration[] }> {
  return readInUse(dir) ?? { code: textIfThere(new ClusterPaths(dir).service), migrations: [] };
}

/** True if the code in use names `scan`, and an earlier release has built it with a limit for scans. */
export function mightCutScans(dir: string): boolean {
  const { code } = notedCode(dir);
  if (code === null || hasWholeScans(code)) return false;
  return /\bscan\b/.test(splitOrigin(code).code.replace(WHOLE_SCANS, ""));
}

export function sourcesInUse(dir: string, module: ServiceModule | null): ServiceModule["sources"] {
  return readInUse(dir)?.sources ?? module?.sources ?? [];
}

/** Loads the bundler and the parser only now, because most commands don't need them. */
export async function buildUserService(path: string): Promise<BuiltService> {
  const { build } = await import("@bft/modules/service-builder");
  return build(path);
}

export function openUserService({ code, name }: Pick<BuiltService, "code" | "name">, onEngineError?: OnEngineError): Service {
  return new UserService({ code, defaultName: name, onEngineError });
}

export function isMadeFrom(dir: string, module: ServiceModule | null, path: string): boolean {
  return resolve(path) === resolve(dir, sourcesInUse(dir, module)[0]?.path ?? "");
}

export function changedSource(dir: string, module: ServiceModule | null): string | null {
  // A missing source file doesn't matter, because the cluster has its own copy.
  const digestOf = (path: string) => orNull(() => sha256(readFileSync(resolve(dir, path))));
  const changed = sourcesInUse(dir, module).find(({ path, digest }) => (digestOf(path) ?? digest) !== digest);
  return changed === undefined ? null : resolve(dir, changed.path);
}

/** A replica needs the initial state until its first checkpoint, and after a lost disk. */
export function initialState(dir: string, { initial }: Pick<ClusterConfig, "initial">): Snapshot {
  if (initial === null) return null;
  const { initialState: path } = new ClusterPaths(dir);
  const next = `if the other replicas run, save their data with: ${bft`backup`}, and restore it to a new folder`;
  const damaged = (what: string) => new ClusterError("cluster-damaged", `${path} ${what}; ${next}`);
  try {
    const state = readState(path);
    if (state === null) throw damaged("is missing");
    if (rootDigest(state.root, sha256) !== initial) throw damaged("is not the state with which this cluster began");
    return state.root;
  } catch (error) {
    throw error instanceof DamageError ? damaged("is damaged") : error;
  }
}
