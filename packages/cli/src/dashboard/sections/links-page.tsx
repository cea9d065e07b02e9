import { bft } from "@bft/basics/commands";
import { fit, glyphs, idsOf } from "@bft/basics/format";
import { linkOf } from "@bft/cluster/model/links";
import type { Observation } from "@bft/cluster/model/model";
import { listed, truthy } from "@bft/core";
import { faultWords } from "@bft/observe/fault-words";
import type { ReplicaLink } from "@bft/replica";
import { faultEffects, faultyLinkLines } from "../../status/report.ts";
import { type Line, span, type Tone } from "../../terminal/line.ts";
import { headOf, Rows, Scrolled, section } from "./parts.tsx";

/** The width of the marks and the id before each row. */
const HEAD = 9;
const WIDE = 7;
const NARROW = 3;

export const LinksPage = section((state) => {
  const { replicas } = state.cluster;
  const isWide = HEAD + replicas.length * WIDE <= state.size.columns;
  const cell = isWide ? WIDE : NARROW;
  const ids = replicas.map(({ id }) => fit(isWide ? `to ${id}` : `${id}`, cell));
  const rows = replicas.map((from): Line => {
    const cells = replicas.map((to) => {
      if (to.id === from.id) return span(fit("", cell), "dim");
      const link = linkOf(from, to);
      if (link === undefined) return span(fit("–", cell), "dim");
      const { sign, word, tone } = linkSymbol(link);
      return span(fit(isWide ? `${sign} ${word}` : sign, cell), from.answers ? tone : "dim");
    });
    return [...headOf(from, state), span(" "), ...cells];
  });
  const { on, down, cut, busy } = glyphs;
  const legend = isWide
    ? " late: delayed  drop: lossy  dup: duplicated  swap: reordered  bad: several"
    : ` ${on} up  ${down} down  ${cut} cut  ${busy} delayed, lossy, duplicated or reordered`;
  const hasFaults = replicas.some(({ status }) => status?.links.some(({ fault }) => fault !== null));
  const others = replicas.filter(({ id }) => id !== state.selected).flatMap(faultyLinkLines);
  const lines = [
    [span(fit("  from", HEAD) + ids.join(""), "dim")],
    ...rows,
    [],
    ...(isWide && !hasFaults ? [] : [[span(legend, "dim")], []]),
    ...selectedLines(replicas[state.selected]),
    ...(others.length === 0 ? [] : [[], [span(" other link faults", "strong"), span(`  remove them with: ${bft`heal`}`, "dim")]]),
    ...others.map((line) => [span("   "), ...line]),
  ];
  return (
    <Scrolled>
      <Rows of={lines} />
    </Scrolled>
  );
});

function selectedLines(from: Observation | undefined): Line[] {
  if (from === undefined) return [];
  const head = [span(` links from replica ${from.id}`, "strong"), span("  with the effects of faults since it started", "dim")];
  if (from.status === null) return [head, [span("   not known, because it does not answer", "dim")]];
  return [head, ...linkLines(from.status.links).map((line) => [span("   "), ...line])];
}

export function linkLines(links: readonly ReplicaLink[]): readonly Line[] {
  const sound = links.filter((link) => link.connected && link.fault === null && faultEffects([link]) === "");
  const others = links.filter((link) => !sound.includes(link));
  const up = others.length === 0 ? `all ${links.length} are up` : `up: to ${listed(idsOf(sound))}`;
  const each = others.map(linkLine);
  return sound.length === 0 ? each : [[span(up, "good")], ...each];
}

function linkSymbol({ connected, fault }: ReplicaLink): { readonly sign: string; readonly word: string; readonly tone: Tone } {
  if (!connected) return { sign: glyphs.down, word: "down", tone: "bad" };
  if (fault === null) return { sign: glyphs.on, word: "up", tone: "good" };
  if (fault.cut) return { sign: glyphs.cut, word: "cut", tone: "bad" };
  const amounts = { late: fault.delayMs + fault.jitterMs, drop: fault.drop, dup: fault.duplicate, swap: fault.reorder };
  const wrong = Object.entries(amounts).flatMap(([word, amount]) => (amount > 0 ? word : []));
  return { sign: glyphs.busy, word: wrong.length > 1 ? "bad" : (wrong[0] ?? "up"), tone: "warn" };
}

function linkLine(link: ReplicaLink): Line {
  const { replica, connected, fault } = link;
  const { sign, tone } = linkSymbol(link);
  const state = truthy([!connected && "down", fault && faultWords(fault)]).join(", ") || "up";
  return [span(`to ${String(replica).padStart(2)}  `), span(`${sign} ${state}`, tone), span(`  ${faultEffects([link])}`, "dim")];
}
