import { importSource } from "../lib/paths.ts";

type Lie = { group: string; name: string; summary: string; holds: string };

type Reasons = Record<string, { kind: string; words: string; section: string | null }>;

type Checker = { summary: string; rule?: string; protocols?: string };

type Protocol = {
  name: string;
  title: string;
  toleratesLies: boolean;
  family: string;
  explanations: { reasons: Reasons };
};

async function protocols(): Promise<readonly Protocol[]> {
  const { ALL_PROTOCOL_NAMES, protocolNamed } = await importSource("core/src/protocols/index.ts");
  return ALL_PROTOCOL_NAMES.map(protocolNamed);
}

export function table(head: readonly string[], rows: readonly (readonly string[])[]) {
  return [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

/** Returns each distinct row once, with a last cell that names the protocols that have the row. */
function mergedRows(among: readonly Protocol[], rowsOf: (protocol: Protocol) => readonly string[][]) {
  const merged = new Map<string, { cells: string[]; titles: string[] }>();
  for (const protocol of among) {
    for (const cells of rowsOf(protocol)) {
      const key = JSON.stringify(cells);
      merged.set(key, { cells, titles: [...(merged.get(key)?.titles ?? []), protocol.title] });
    }
  }
  const groups = new Map(groupsOf(among).map(([name, titles]) => [titles.join(", "), name]));
  return [...merged.values()].map(({ cells, titles }) => [...cells, groups.get(titles.join(", ")) ?? titles.join(", ")]);
}

/** The names under which a table lists several protocols, each with the titles of those protocols. */
function groupsOf(among: readonly Protocol[]): readonly [string, string[]][] {
  const titlesOf = (group: readonly Protocol[]) => group.map(({ title }) => title);
  const inOneFile = titlesOf(among.filter(({ family }) => family !== "machine"));
  const groups: [string, string[]][] = [
    ["all", titlesOf(among)],
    ["one-file", inOneFile],
  ];
  return groups.filter(([, titles]) => titles.length > 0);
}

function meaningOfGroups(among: readonly Protocol[]) {
  const meanings = groupsOf(among).map(([name, titles]) => `"${name}" means ${new Intl.ListFormat("en-GB").format(titles)}`);
  return `In this table, ${meanings.join("; ")}.`;
}

function byFirstCell(rows: readonly string[][]) {
  return [...rows].sort(([a = ""], [b = ""]) => a.localeCompare(b, "en"));
}

/** In the further rows of one name, empties the cells that repeat the row above. */
function withoutRepeats(rows: readonly string[][]) {
  return rows.map((cells, index) => {
    const above = rows[index - 1] ?? [];
    return above[0] === cells[0] ? cells.map((cell, column) => (column > 0 && cell === above[column] ? "" : cell)) : cells;
  });
}

/** Returns a page in Markdown with all lies of `bft byzantine --list`. */
export async function liesPage() {
  const { behavioursOf, CLIENT_BEHAVIOURS } = await importSource("lies/src/index.ts");
  const all = await protocols();
  const byzantine = all.filter(({ toleratesLies }) => toleratesLies);
  const crashOnly = all.filter(({ toleratesLies }) => !toleratesLies);
  const cellsOf = ({ name, group, summary, holds }: Lie) => [`\`${name}\``, group, summary, holds];
  const withoutGroup = ([name = "", , ...rest]: string[]) => [name, ...rest];
  const head = ["name", "group", "what it does"];
  const section = (among: readonly Protocol[], holds: string) => {
    const rows = mergedRows(among, ({ name }) => behavioursOf(name).map(cellsOf));
    return [meaningOfGroups(among), table([...head, holds, "protocols"], withoutRepeats(byFirstCell(rows)))];
  };
  return [
    "# All lies",
    "This page lists all Byzantine behaviours. A lie has several rows if it differs between protocols; an empty cell repeats the one above. `bft byzantine --list --all --protocol <name>` prints the lies of one protocol.",
    "## Protocols that tolerate lies",
    ...section(byzantine, "what must hold"),
    "## Protocols that tolerate only crashes",
    ...section(crashOnly, "what it breaks, and what PBFT has against it"),
    "## Clients",
    table(["name", "what it does", "what must hold"], byFirstCell(CLIENT_BEHAVIOURS.map(cellsOf).map(withoutGroup))),
  ].join("\n\n");
}

/** Returns a page in Markdown with all reasons that `bft explain` can explain. */
export async function reasonsPage() {
  const { NET_REASONS, NORMAL } = await importSource("cluster/src/explain/reasons.ts");
  const all = await protocols();
  const rowsOf = (reasons: Reasons) =>
    Object.entries(reasons).map(([reason, { kind, words, section }]) => [
      `\`${reason}\``,
      section === null ? words : `${words} (${section})`,
      kind,
    ]);
  const head = ["reason", "refused because", "kind"];
  const rows = mergedRows(all, ({ explanations }) => rowsOf(explanations.reasons));
  return [
    "# Refused messages",
    "`bft status` counts the messages that a replica refuses. `bft explain view-old` explains such a reason. Each reason is of one of these kinds:",
    table(["kind", "is it normal?"], Object.entries(NORMAL)),
    "## The network",
    table(head, byFirstCell(rowsOf(NET_REASONS))),
    "## The protocols",
    `A reason has several rows if its meaning differs between protocols. ${meaningOfGroups(all)}`,
    table([...head, "protocols"], byFirstCell(rows)),
  ].join("\n\n");
}

const CHECKERS_TABLE = /^\| checker \|.*(?:\n\|.*)*/m;

/** Returns the page on checkers with a current table. The prose around the table is edited in the page itself. */
export async function withCheckersTable(page: string) {
  if (!CHECKERS_TABLE.test(page)) throw new Error('the page on checkers needs a table whose first column is "checker"');
  const { CHECKER_GROUPS } = await importSource("observe/src/checkers/catalogue.ts");
  const rows = Object.entries<Record<string, Checker>>(CHECKER_GROUPS).flatMap(([heading, checkers]) => [
    [`**${heading}**`, "", ""],
    ...Object.entries(checkers).map(([name, { summary, rule = summary, protocols = "all" }]) => [`\`${name}\``, rule, protocols]),
  ]);
  return page.replace(CHECKERS_TABLE, () => table(["checker", "rule", "for"], rows));
}

type Metric = { name: string; type: string; labels: readonly string[]; help: string };

const METRICS_TABLE = /^\| Metric \|.*(?:\n\|.*)*/m;

/** Returns the page on metrics with a current table. Only a replica's status yields the metrics, so this uses the tests' example. */
export async function withMetricsTable(page: string) {
  if (!METRICS_TABLE.test(page)) throw new Error('the page on metrics needs a table whose first column is "Metric"');
  const { allMetrics } = await importSource("replica/test/metrics/support.ts");
  const metrics: readonly Metric[] = await allMetrics();
  const code = (name: string) => `\`${name}\``;
  const rows = metrics.map(({ name, type, labels, help }) => [code(name), type, labels.map(code).join(", "), help]);
  return page.replace(METRICS_TABLE, () => table(["Metric", "Type", "Labels", "Meaning"], rows));
}
