import { SERVICES, type Service } from "@bft/core";
import type { Plan } from "./plan.ts";

/** Returns a plain object that callers can spread, even if a user's service is an instance of a class. */
export function serviceOf({ service, settings: { operationSteps } }: Pick<Plan, "service" | "settings">): Service {
  const named = serviceNamed(service);
  return {
    name: named.name,
    usage: named.usage,
    execute(store, operation, context) {
      context.steps.use(operationSteps);
      return named.execute(store, operation, context);
    },
  };
}

const own = new Map<string, Service>();

/** The caller loads a user's own service, because the simulator has no access to files. */
export function addService(path: string, service: Service): void {
  own.set(path, service);
}

export function examplesOf(path: string): readonly string[] {
  const { examples = [] } = serviceNamed(path);
  if (examples.length > 0) return examples;
  throw new RangeError(`${path} has no examples of operations to submit; add, for example: export const examples = ["vote ann"]`);
}

export function serviceNamed(name: string): Service {
  const service = SERVICES.get(name) ?? own.get(name);
  if (service !== undefined) return service;
  throw new RangeError(`unknown service "${name}"; available services: ${[...SERVICES.keys()].join(", ")}`);
}
