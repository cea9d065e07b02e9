import { addProtocol, type CustomProtocol } from "@bft/core/protocols";

/**
 * The user's modules that `bft play` has written into the page, by their paths.
 * Each function returns a new copy of its module, because replicas must not share variables.
 */
interface CustomModules {
  readonly protocols?: Readonly<Record<string, () => CustomProtocol>>;
  readonly lies?: Readonly<Record<string, () => unknown>>;
  readonly first?: string;
}

export function customModules(): CustomModules {
  return (globalThis as { bftModules?: CustomModules }).bftModules ?? {};
}

/** Returns their paths. */
export function addCustomProtocols(): readonly string[] {
  const { protocols = {} } = customModules();
  for (const [path, copy] of Object.entries(protocols)) {
    const start: CustomProtocol["start"] = (replica) => copy().start(replica);
    addProtocol(path, Object.create(copy(), { start: { value: start } }) as CustomProtocol);
  }
  return Object.keys(protocols);
}
