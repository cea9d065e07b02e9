import { clientId, MerkleStore, OperationError, type OperationResult, StepBudget, type Store, seqNum } from "@bft/core";
import { parse } from "acorn";
import MagicString from "magic-string";
import { instrument } from "../../../src/user-service/build.ts";
import { wrappersFor } from "../../../src/user-service/built-in-loops.ts";
import { LISTED_ONLY, UserService } from "../../../src/user-service/user-service.ts";

/**
 * Creates a service from the statements of its module. The last statement returns the default export. The code is instrumented,
 * but not bundled.
 */
export function serviceOf(statements: string, onEngineError?: (message: string) => void): UserService {
  const source = `var $exports = (() => { "use strict"; return { default: (() => {\n${statements}\n})() }; })();`;
  const text = new MagicString(source);
  instrument(text, parse(source, { ecmaVersion: "latest", sourceType: "script", preserveParens: true }), "$m");
  const code = `(function ($m) { "use strict"; ${text}\nreturn $exports; });\n${LISTED_ONLY}\n${wrappersFor("$m")}`;
  return new UserService({ code, defaultName: "test", ...(onEngineError && { onEngineError }) });
}

/** Creates a service whose `execute` has this body. */
export function serviceWith(body: string): UserService {
  return serviceOf(`return function execute(store, operation, context) {\n${body}\n};`);
}

/** Executes one operation. If the service throws an error, returns the failed result that a replica would return. */
export function run(service: UserService, operation = "", store: Store = new MerkleStore()): OperationResult {
  try {
    return service.execute(store, operation, { client: clientId(3), seq: seqNum(7), steps: new StepBudget() });
  } catch (error) {
    if (!(error instanceof OperationError)) throw error;
    return { ok: false, value: error.message };
  }
}
