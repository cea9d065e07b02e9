import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { compileFunction } from "node:vm";
import { gunzipSync } from "node:zlib";
import * as todaysCore from "@bft/core";
import { type Effect, getOrCreate, type Machine, type Protocol, type Signed } from "@bft/core";
import { addProtocol, type CustomProtocol, protocolNamed } from "@bft/core/protocols";
import { inProject } from "../../../../test/support/project.ts";
import type { Plan } from "../../src/plan/plan.ts";
import { addSimProtocol, simProtocolNamed } from "../../src/protocols/registry.ts";

/** The protocols of one release. `modules` are those that `bft new protocol` copies. */
interface Core {
  readonly modules: Readonly<Record<string, CustomProtocol>>;
  addProtocol(path: string, module: CustomProtocol): void;
  protocolNamed(name: string): Protocol;
}

export const TODAY = "today";

/** The releases whose cores `scripts/keep-release.ts` has kept, oldest first. */
export const RELEASES: readonly string[] = readdirSync(inProject("test", "releases", "cores"))
  .map((file) => file.replace(/\.cjs\.gz$/, ""))
  .sort((a, b) => a.localeCompare(b, "en", { numeric: true }));

/** The release from which a rolling upgrade works. */
export const LAST_RELEASE = RELEASES.at(-1) as string;

const cores = new Map<string, Core>([[TODAY, { modules: {}, addProtocol, protocolNamed }]]);

function coreOf(release: string): Core {
  return getOrCreate(cores, release, () => {
    const code = gunzipSync(readFileSync(inProject("test", "releases", "cores", `${release}.cjs.gz`))).toString();
    const module = { exports: {} };
    // The simulator gives this core today's services, so both must know the same errors.
    const shared = code.replace(/^var (Operation|OutOfSteps|Store)Error = /gm, "$&today.$1Error ?? ");
    compileFunction(shared, ["module", "require", "today"])(
      module,
      createRequire(inProject("packages", "core", "package.json")),
      todaysCore,
    );
    return module.exports as Core;
  });
}

export function modulesOf(release: string): readonly string[] {
  return Object.keys(coreOf(release).modules);
}

/** The cores up to release 0.13.0 follow some rules only with these settings, which their real replicas had. */
const AS_REAL_REPLICAS = { rests: true, handlesLoad: true, resistsDelays: true };

/** How `release` runs a protocol. A cluster keeps its copy of a module, so a module comes from the release `creator`. */
export function protocolIn(release: string, name: string, creator: string): Protocol {
  const [core, module] = [coreOf(release), coreOf(creator).modules[name]];
  const path = `./${name}-${creator}.js`;
  if (module !== undefined) core.addProtocol(path, module);
  const protocol = core.protocolNamed(module === undefined ? name : path);
  return { ...protocol, replica: (config, ...rest) => protocol.replica({ ...config, ...AS_REAL_REPLICAS }, ...rest) };
}

/** Lets a machine of another release run in today's simulator. As on a real connection, only bytes pass between them. */
export function adapted(machine: Machine, its: Protocol, today: Protocol, isLiar: boolean): Machine {
  const decodedBy = ({ codec }: Protocol, signed: Signed): Signed | null => {
    const decoded = codec.decode(signed.payload);
    return decoded.ok ? { ...signed, message: decoded.message } : null;
  };
  const forToday = (effect: Effect): readonly Effect[] => {
    if ("signed" in effect) return [{ ...effect, signed: decodedBy(today, effect.signed) ?? effect.signed }];
    // A checker reports each refusal of a correct replica's message. But an earlier release can't be mended.
    return effect.kind === "dropped" ? [] : [effect];
  };
  return {
    // The machine checks each message again in `step`.
    reasonToDrop: () => null,
    step(input) {
      if (input.kind !== "message") return machine.step(input).flatMap(forToday);
      const signed = decodedBy(its, input.signed);
      if (signed === null && !isLiar) throw new RangeError(`this release doesn't know the message ${input.signed.kind}`);
      return signed === null ? [] : machine.step({ ...input, signed }).flatMap(forToday);
    },
    inspect: () => machine.inspect(),
    state: () => machine.state(),
  };
}

/** The same plan, in which each replica runs the code of release 0.6.0 until its `upgrade` action. */
export function fromRelease060(plan: Plan): Plan {
  const simulated = simProtocolNamed(plan.protocol);
  const [today, its] = [simulated.core, protocolIn("0.6.0", plan.protocol, TODAY)];
  const replica: typeof today.replica = (config, ...rest) =>
    config.keepsEarlierRules ? adapted(its.replica(config, ...rest), its, today, true) : today.replica(config, ...rest);
  const name = `${plan.protocol} of 0.6.0`;
  addSimProtocol({ ...simulated, core: { ...today, name, replica } });
  return { ...plan, protocol: name };
}
