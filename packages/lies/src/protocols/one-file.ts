import type { Protocol } from "@bft/core";
import { LIES_OF_ANY } from "../common.js";
import { ERRATIC } from "../erratic.js";
import { excessLies } from "../excess.js";
import type { Lie } from "../lie.js";
import { CONTENT_LIES } from "../one-file/content.js";
import { declaredLies } from "../one-file/declared.js";
import { dutyLies } from "../one-file/duties.js";
import { EXCESSES } from "../one-file/excess.js";
import { withLinkLies } from "../one-file/links.js";
import { ONE_BY_ONE } from "../one-file/one-by-one.js";
import { TRICKLE } from "../trickle.js";

const LIES: readonly Lie[] = [...CONTENT_LIES, ...LIES_OF_ANY];
const DELAYS: readonly Lie[] = [...TRICKLE, ...ONE_BY_ONE, ...ERRATIC];

/** HotStuff, Tendermint, and users' own protocols with certificates: the runtime runs them all. */
export function oneFileLies(core: Protocol): readonly Lie[] {
  const { plain } = core;
  const declared = plain?.table ? [...declaredLies(plain.table), ...dutyLies(plain)] : [];
  // Where leaders take turns, replica 1 usually has the first one.
  const seat = core.clientRules(core.quorums(core.replicasFor(1), 1), "ordered").asks === "all" || core.hasLinks ? 1 : 0;
  const lies = [...LIES, ...declared, ...excessLies(EXCESSES, seat), ...DELAYS];
  return core.hasLinks ? withLinkLies(lies) : lies;
}
