import type { NamedFault } from "@bft/basics/pass/faults";
import type { Count, CountsOf } from "@bft/basics/pass/requirements";
import { groupBy, isCustomModule, truthy } from "@bft/core";
import { DEFAULT_PROTOCOL, protocolNamed } from "@bft/core/protocols";
import { isEngineFailure } from "@bft/modules";
import { ANY, type OptionName, type Pins, type SimulationReport } from "@bft/sim";

/** The options of `--set` that ask for no fault. Each other one must have a row in the table of faults. */
const SETTINGS = [
  ...(["mode", "rounds", "scene", "like", "protocol", "service", "f", "replicas", "clients", "requests", "bursts"] as const),
  ...(["keys", "values", "gets", "value-bytes", "bulk", "trouble", "behaviour", "client-behaviour", "keep-up"] as const),
  ...(["late-ms", "delay-ms", "steady", "reorder", "skew", "checkpoint", "pipeline", "batch", "window", "timeout-ms"] as const),
  ...(["retry-ms", "reads", "began", "auth", "compact", "steps", "batch-bytes", "answer-bytes", "healed", "digests"] as const),
  ...(["size", "calls"] as const),
] satisfies readonly OptionName[];

function faultsNamedBy({ stakes: _stakes, without: _without, ...options }: Pins): readonly NamedFault[] {
  const isFault = (name: OptionName): name is Exclude<OptionName, (typeof SETTINGS)[number]> =>
    !SETTINGS.some((setting) => setting === name);
  return (Object.keys(options) as OptionName[]).filter(isFault).filter((name) => (options[name] ?? 0) > 0);
}

const RETRY = "try other seeds with --from or --seeds";

type Run = Pick<SimulationReport, "caused" | "serviceAnswers">;

/** Adds up whether the faults, lies and service that the user has named have had an effect in simulated runs. */
export class NamedEffects {
  readonly #caused = new Set<string>();
  readonly #answers = new Map<string, NonNullable<Run["serviceAnswers"]>[number]>();

  add({ caused, serviceAnswers = [] }: Run): this {
    for (const [name, count] of Object.entries(caused)) if (count > 0) this.#caused.add(name);
    for (const answer of serviceAnswers) {
      // An error can quote the state, so there can be any number of different ones.
      const kind = answer.error === null ? "success" : isEngineFailure(answer.error);
      this.#answers.set(`${kind} ${answer.operation}`, answer);
    }
    return this;
  }

  countsFor(pins: Pins): Pick<CountsOf<"seeds">, "fault" | "lie" | "service"> {
    const seen = (name: NamedFault) => Number(this.#caused.has(name));
    const faults = faultsNamedBy(pins).filter((name) => name !== "liars" && name !== "lying-clients");
    const [ofReplicas, ofClients] = [whyNoLie(pins), whyNoClientLie(pins)];
    return {
      fault: faults.map((name) => ({ name, seen: seen(name), why: `${RETRY}, or omit the options that rule it out` })),
      lie: truthy([
        ofReplicas !== null && { name: "liars", seen: seen("liars"), why: ofReplicas },
        ofClients !== null && { name: "lying-clients", seen: seen("lying-clients"), why: ofClients },
      ]),
      service: isCustomModule(pins.service ?? "") ? this.#serviceCounts(pins.service ?? "") : [],
    };
  }

  /** An example may always be refused. But one that always ends with a `TypeError` or the like has never worked. */
  #serviceCounts(service: string): readonly Count[] {
    const answers = [...this.#answers.values()];
    const [first] = answers;
    const cause =
      first === undefined ? "none was answered" : `${JSON.stringify(first.operation)} has failed with: ${first.error}`;
    if (answers.every(({ error }) => error !== null))
      return [{ seen: 0, why: `no operation of ${service} has succeeded; ${cause}` }];
    return [...groupBy(answers, ({ operation }) => operation)].map(([name, same]) => ({
      name,
      seen: same.filter(({ error }) => error === null || !isEngineFailure(error)).length,
      why: `the example ${JSON.stringify(name)} of ${service} has always failed with the error in the warning above; fix it`,
    }));
  }
}

/** What to say if no replica lies. Null unless the user has asked for that. */
function whyNoLie({ protocol = DEFAULT_PROTOCOL, liars, behaviour = ANY, mode, scene }: Pins): string | null {
  const isAboutLies = mode === "fuzz-small" || mode === "fuzz-any" || scene === "starvation" || scene === "old-values";
  // A twin is a liar without changing any message.
  if (behaviour === ANY && (mode === "twins" || ((liars ?? 0) === 0 && !isAboutLies))) return null;
  const what = behaviour === ANY ? "no replica lied" : `no replica told the lie ${behaviour}`;
  const hasNoLiar = liars === 0 || (liars === undefined && !protocolNamed(protocol).toleratesLies);
  const look = isCustomModule(behaviour) ? "to see what it gets, add console.log(message) to it; or " : "";
  return `${what}; ${hasNoLiar ? "add a liar with: --liars 1" : look + RETRY}`;
}

function whyNoClientLie({ "lying-clients": clients = 0, "client-behaviour": behaviour = ANY }: Pins): string | null {
  if (clients === 0 && behaviour === ANY) return null;
  return `no client lied; ${clients > 0 ? RETRY : "add a lying client with: --set lying-clients=1"}`;
}
