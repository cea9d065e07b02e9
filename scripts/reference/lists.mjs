// @ts-check
import { load } from "../lib/compiled.mjs";

/**
 * @typedef {{ group: string, name: string, summary: string, holds: string }} Lie
 * @typedef {{ name: string, title: string, toleratesLies: boolean, explanations: { reasons: object } }} Protocol
 */

/** @returns {Promise<readonly Protocol[]>} */
async function protocols() {
  const { ALL_PROTOCOL_NAMES, protocolNamed } = await load("core", "dist", "protocols", "index.js");
  return ALL_PROTOCOL_NAMES.map(protocolNamed);
}

/**
 * @param {readonly string[]} head
 * @param {readonly (readonly string[])[]} rows
 */
function table(head, rows) {
  return [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

/** Returns a page in Markdown with all lies of `bft byzantine --list`. */
export async function liesPage() {
  const { behavioursOf, CLIENT_BEHAVIOURS } = await load("lies", "dist", "index.js");
  /** @param {string} title @param {readonly Lie[]} lies @param {string} holds */
  const section = (title, lies, holds) => {
    const rows = lies.map((lie) => [lie.group, `\`${lie.name}\``, lie.summary, lie.holds]);
    return `## ${title}\n\n${table(["", "name", "what it does", holds], rows)}`;
  };
  const sections = (await protocols()).map(({ name, title, toleratesLies }) =>
    section(title, behavioursOf(name), toleratesLies ? "what must hold" : "what it breaks, and what PBFT has against it"),
  );
  const about =
    "This page lists the Byzantine behaviours of each protocol. `bft byzantine --list --all --protocol <name>` prints those of one protocol.";
  return ["# All lies", about, ...sections, section("Clients", CLIENT_BEHAVIOURS, "what must hold")].join("\n\n");
}

/** Returns a page in Markdown with all reasons that `bft explain` can explain. */
export async function reasonsPage() {
  const { NET_REASONS, reasonText } = await load("cluster", "dist", "explain", "reasons.js");
  const [first, ...others] = await protocols();
  /** @param {string} title @param {Protocol | undefined} protocol @param {object} reasons */
  const section = (title, protocol, reasons) => {
    const rows = Object.keys(reasons).map((reason) => [`\`${reason}\``, reasonText(protocol?.name, reason)]);
    return `## ${title}\n\n${table(["reason", "meaning"], rows)}`;
  };
  const about = "`bft status` counts the messages that a replica refuses. `bft explain view-old` explains such a reason.";
  const sections = [first, ...others].map((each) => section(each?.title ?? "", each, each?.explanations.reasons ?? {}));
  return ["# Refused messages", about, section("The network", first, NET_REASONS), ...sections].join("\n\n");
}

const CHECKERS_TABLE = /^\| checker \|.*(?:\n\|.*)*/m;

/**
 * Returns the page on checkers with a current table. The prose around the table is edited in the page itself.
 * @param {string} page
 */
export async function withCheckersTable(page) {
  if (!CHECKERS_TABLE.test(page)) throw new Error('the page on checkers needs a table whose first column is "checker"');
  const { CHECKER_GROUPS } = await load("observe", "dist", "checkers", "catalogue.js");
  const rows = Object.entries(CHECKER_GROUPS).flatMap(([heading, checkers]) => [
    [`**${heading}**`, "", ""],
    ...Object.entries(checkers).map(([name, { summary, rule = summary, protocols = "all" }]) => [`\`${name}\``, rule, protocols]),
  ]);
  return page.replace(CHECKERS_TABLE, () => table(["checker", "rule", "for"], rows));
}
