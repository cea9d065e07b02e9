import type { Node } from "@babel/types";
import { distinct, groupBy } from "@bft/core";
import type { Mutant, Recipe, SourceEdit } from "../mutant.ts";
import { certificatesIn } from "./certificates.ts";
import { checksIn } from "./checks.ts";
import { dutiesIn } from "./duties.ts";
import { freeId } from "./ids.ts";
import { memoryIn } from "./memory.ts";
import { messagesIn } from "./messages.ts";
import { CodeRoles } from "./roles.ts";
import { ClusterSizes } from "./sizes.ts";
import { type NamedWeakening, skipsIn } from "./skips.ts";
import { childrenOf, fieldOf, isFunction, isWithin, rangeOf, Syntax, type Weakening } from "./syntax.ts";
import { thresholdsIn } from "./thresholds.ts";
import { reachedFrom, ValueFlow } from "./values.ts";

/** All mutants of a file, in the order of their lines; what has none; and what is wrong with its skip comments. */
export type Recipes = Readonly<{ recipes: readonly Recipe[]; notChanged: readonly string[]; warnings: readonly string[] }>;

/**
 * Finds the places where a protocol can be weakened, without running it.
 *
 * JavaScript has no types, so three analyses guess what the code means: where its values come from (`ValueFlow`), what
 * its parts are for (`CodeRoles`), and which numbers are sizes of the cluster (`ClusterSizes`). Each finder then lists
 * the changes of its kind, and also the code that it can't change, so that the user hears of that gap.
 *
 * @param source without a byte order mark
 * @throws SyntaxError
 */
export function recipesFor(source: string, traits: Readonly<{ isTypeScript: boolean; hasStakes: boolean }>): Recipes {
  const syntax = new Syntax(source, traits.isTypeScript);
  const values = new ValueFlow(syntax);
  const roles = new CodeRoles(values);
  const sizes = new ClusterSizes(roles);
  const invariants = invariantsIn(values);
  const found = [
    checksIn(roles, sizes),
    thresholdsIn(syntax, sizes),
    certificatesIn(values, traits.hasStakes),
    dutiesIn(values),
    memoryIn(values),
    messagesIn(roles),
  ]
    .flat()
    .filter(({ node }) => !invariants.some((invariant) => isWithin(node, invariant)))
    .sort((a, b) => rangeOf(a.node).start - rangeOf(b.node).start || rangeOf(b.node).end - rangeOf(a.node).end);
  const changes = named(
    found.filter((each) => "kind" in each),
    syntax,
  );
  const { reasons, warnings } = skipsIn(syntax, source, changes);
  const recipes = changes.map((each): Recipe => {
    const { id, kind, node, replacement, change } = each;
    const mutant = {
      id,
      kind,
      location: locationOf(node),
      original: syntax.textOf(node),
      replacement,
      change: inOneLine(change),
    };
    return { mutant, edit: separated(editOf(each), syntax), skipped: reasons.get(each) ?? null };
  });
  return { recipes, notChanged: distinct(found.flatMap((each) => ("what" in each ? inOneLine(each.what) : []))), warnings };
}

function editOf({ node, replacement, edit }: Weakening): SourceEdit {
  return edit ?? { ...rangeOf(node), text: replacement };
}

/** In code without semicolons, a line that begins with `(` calls the line before it. */
function separated(edit: SourceEdit, syntax: Syntax): SourceEdit {
  if (!edit.text.startsWith("(")) return edit;
  const statement = syntax.nodes.find((node) => node.type === "ExpressionStatement" && node.start === edit.start);
  const holder = statement && syntax.parentOf(statement);
  return { ...edit, needsSemicolon: /^(Program|BlockStatement|StaticBlock|SwitchCase)$/.test(holder?.type ?? "") };
}

/** Gives each different change an id. */
function named(changes: readonly Weakening[], syntax: Syntax): readonly NamedWeakening[] {
  const ids = new Set<string>();
  return [...groupBy(changes, (change) => JSON.stringify(editOf(change))).values()].map(([change]) => {
    const id = freeId(change, syntax, ids);
    ids.add(id);
    return { ...change, id };
  });
}

/** Invariants are part of the test, so they stay as they are. So do the helpers that only they use. */
function invariantsIn(values: ValueFlow): readonly Node[] {
  const { nodes } = values.syntax;
  const tables = nodes.flatMap((node) => (node.type === "ObjectExpression" && fieldOf(node, "invariants")) || []);
  const inside = (node: Node) => (/^Object(Expression|Property)$/.test(node.type) ? childrenOf(node) : []);
  const reached = tables.flatMap((table) => reachedFrom(table, (node) => [...values.sourcesOf(node), ...inside(node)]));
  const invariants = new Set<Node>(reached.filter(isFunction));
  for (const invariant of invariants)
    for (const helper of nodes.filter(isFunction)) {
      const uses = [...values.callersOf(helper), ...values.takersOf(helper)].filter((use) => !isWithin(use, helper));
      const isInTest = (use: Node) => [...invariants].some((each) => isWithin(use, each));
      if (uses.some((use) => isWithin(use, invariant)) && uses.every(isInTest)) invariants.add(helper);
    }
  return [...invariants];
}

function inOneLine(text: string): string {
  return text.replace(/\s+/g, " ");
}

function locationOf({ loc }: Node): Mutant["location"] {
  const position = ({ line, column } = { line: 1, column: 0 }) => ({ line, column: column + 1 });
  return { start: position(loc?.start), end: position(loc?.end) };
}
