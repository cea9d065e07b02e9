import type { Node } from "@babel/types";
import { sha256 } from "@bft/lies";
import { spellingOf } from "./spelling.ts";
import { bare, nameIn, type Syntax, type Weakening } from "./syntax.ts";

export const ID_DIGITS = 4;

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
