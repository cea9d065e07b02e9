import { readFileSync } from "node:fs";
import { inRoot } from "../lib/paths.ts";

/** A declaration at the left margin, with the comment before it and everything up to the next one. */
const DECLARATION =
  /^(?:\/\*\*(?:(?!\*\/)[\s\S])*\*\/\n)?(?:export )?(?:declare )?(?:interface|type|class|function|const) (\w+).*\n(?:[ }\])>].*\n)*/gm;

/** A generic type that is not exported only computes other types, so no user needs to read it. */
const HELPER = /^type \w+</m;

/**
 * Returns a page in Markdown with the types that users import from `bft-cli/<name>`.
 * @param subject what people write with these types
 * @param guide a link to the page that explains how
 */
export function typesPage(name: string, subject: string, guide: string) {
  const declarations = readFileSync(inRoot("packages", "cli", "bundle", `${name}.d.ts`), "utf8");
  const shown = [...declarations.matchAll(DECLARATION)].filter(([code]) => !HELPER.test(code));
  const sections = shown.map(([code, title]) => `## ${title}\n\n\`\`\`ts\n${code}\`\`\``);
  const omitted = HELPER.test(declarations) ? ", but without the generic types that it doesn't export" : "";
  const about = `These are the types of \`bft-cli/${name}\`, with the comments that your editor shows${omitted}. For an example, see ${guide}.`;
  return [`# Types for ${subject}`, about, ...sections].join("\n\n");
}
