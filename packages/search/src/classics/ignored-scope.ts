import {
  type Attack,
  type Classic,
  ClassicMisuse,
  type ClassicReplica,
  hasScopes,
  type SignatureScope,
  signaturesIn,
  type Value,
  withStart,
} from "@bft/core/classics";
import { runOrError } from "./finding.ts";

/**
 * Suppose that the rules call `sign(value, origin)`, but the table declares no scope. Then the signatures cover less
 * than their author means, and an attack would accuse another protocol. @throws ClassicMisuse
 */
export function refuseIgnoredScope(classic: Classic, attack: Attack): void {
  const borrows = attack.script.some(
    ({ from, message }) => attack.liars.includes(from) && signaturesIn(message).some((each) => !attack.liars.includes(each.from)),
  );
  if (!borrows || hasScopes(classic)) return;
  function start(replica: ClassicReplica) {
    function sign(value: Value, ...scope: SignatureScope) {
      // `values.map(replica.sign)` passes an index and the list.
      if (scope.length === 0 || Array.isArray(scope[1])) return replica.sign(value);
      throw new ClassicMisuse(
        'replica.sign covers only the value, because messages declares no scope; use a type such as "signatures for origin"',
      );
    }
    return classic.start({ ...replica, sign });
  }
  runOrError(withStart(classic, start), attack);
}
