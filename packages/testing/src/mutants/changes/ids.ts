import type { Node } from "@babel/types";
import { distinct } from "@bft/core";
import { sha256 } from "@bft/lies";
import { spellingOf } from "./spelling.js";
import { bare, nameIn, type Syntax, type Weakening } from "./syntax.js";

export const ID_DIGITS = 4;
/** How often the same code can stand in one function, for its former ids to be known. */
const REPEATS_MAX = 8;

/** Equal code within the same functions takes these ids one after the other. */
function* idsFor(kind: string, owners: readonly Node[], code: string): Generator<string, never> {
  const text = [...owners.map(nameIn), code].join("").replace(/\s/g, "");
  for (let hash = sha256(text); ; hash = sha256(hash)) yield `${kind}-${hash.slice(0, ID_DIGITS)}`;
}

export function freeId({ kind, node, variant = "" }: Weakening, syntax: Syntax, taken: ReadonlySet<string>): string {
  const owners = syntax.ancestorsOf(node).filter((each) => bare(each) === each);
  const ids = idsFor(kind, owners, spellingOf(node, syntax) + variant);
  let id = ids.next().value;
  while (taken.has(id)) id = ids.next().value;
  return id;
}

/** The first ids that release 0.8.0 had for a change of this node. It hashed the text as it was written. */
export function formerIds(kind: string, node: Node, syntax: Syntax): readonly string[] {
  return distinct([syntax.typedOf(node), node]).flatMap((each) => {
    const ids = idsFor(kind, syntax.ancestorsOf(each), syntax.textOf(each));
    return Array.from({ length: REPEATS_MAX }, () => ids.next().value);
  });
}
