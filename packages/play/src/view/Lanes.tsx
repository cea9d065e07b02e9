import { clamp, groupBy } from "@bft/core";
import { useRef } from "preact/hooks";
import type { Playback } from "../playback.ts";
import type { Message, Phase, Run } from "../run/run.ts";
import { draw } from "../screen.tsx";
import { nameOr, phaseNames } from "../text/names.ts";
import { At, Text } from "./drawing.tsx";

/** Pixels per millisecond of story time. */
const [SCALE_MIN, SCALE_MAX] = [0.2, 0.75];

const MARK_COLOURS: Readonly<Record<string, string>> = { crashed: "var(--alarm)", lies: "var(--lie)" };

/** A diagram like those in the papers, in which the reader can select a moment. */
export function Lanes({ playback, run }: { readonly playback: Playback; readonly run: Run }) {
  const box = useRef<HTMLDivElement>(null);
  const width = box.current?.clientWidth ?? 0;
  const { clock, t, seen, start, end } = playback;
  const { replicas } = run.facts;
  const isNarrow = width < 380;
  // The height is the same for up to seven replicas, so the picture above doesn't move.
  const lane = isNarrow ? 40 / replicas : Math.max(11.5, 84 / replicas);
  const [top, left, bottom] = isNarrow ? [8, 16, 10] : [24, 78, 20];
  const height = top + lane * replicas + bottom;

  const scale = clamp((width - left - 40) / clock.storyAt(end), SCALE_MIN, SCALE_MAX);
  const xOf = (time: number) => clock.storyAt(time) * scale;
  const timeAt = (x: number) => clock.timeAt(Math.max(0, x / scale));
  // All clients share the first lane.
  const yOf = (process: number) => Math.max(0, process + 1) * lane;
  const now = xOf(t);
  const known = Math.max(now, xOf(seen));
  const shift = Math.max(0, now - (width - left - 30) * 0.72);
  const seek = (event: PointerEvent) => {
    playback.seek(timeAt(event.clientX - (box.current?.getBoundingClientRect().left ?? 0) - left + shift));
    draw();
  };
  const names = ["client", ...run.replicas.map((id) => `replica ${id}`)];
  // A line that begins left of the visible part can reach into it.
  const [from, to] = [timeAt(shift - 200), timeAt(shift + width)];
  const isInView = (time: number) => time > from && time < to;
  const messages = run.messages.filter(({ sent, arrives }) => isInView(arrives) || isInView(sent));
  const executed = run.executions.filter(({ at, seq }) => isInView(at) && !run.unnumbered.has(seq));
  return (
    <div
      class="lanes"
      ref={box}
      role="slider"
      tabIndex={0}
      aria-label="Moment"
      aria-valuemin={0}
      aria-valuemax={Math.round(seen - start)}
      aria-valuenow={Math.round(t - start)}
      aria-valuetext={`${((t - start) / 1_000).toFixed(2)} s`}
      onPointerDown={(event) => {
        box.current?.setPointerCapture(event.pointerId);
        seek(event);
      }}
      onPointerMove={(event) => event.buttons > 0 && seek(event)}
    >
      <svg class="drawing" width="100%" height={height} viewBox={`0 0 ${Math.max(width, 1)} ${height}`} aria-hidden="true">
        <defs>
          <clipPath id="lanes">
            <rect x={left - 4} width={Math.max(0, known - shift + 4)} height={height} />
          </clipPath>
        </defs>
        {names.map((name, index) => (
          <At y={top + index * lane} font-size={lane < 14 ? 9.5 : 11}>
            <path d={`M${left} 0H${width}`} stroke="var(--line)" />
            {!isNarrow && <Text x={left - 12} y="4" text-anchor="end" class="muted" text={name} />}
          </At>
        ))}
        <g clip-path="url(#lanes)">
          <At x={left - shift} y={top}>
            {!isNarrow && phaseTitles(run, messages, xOf, shift, known)}
            {messageLines(run, messages, xOf, yOf)}
            {executed.map(({ at, replica, digest }) => (
              <At x={xOf(at)} y={yOf(replica)} stroke="var(--paper)" stroke-width="1.5">
                <rect x="-4.5" y="-4.5" width="9" height="9" rx="2.5" fill={run.contents.colourOf(digest).fill} />
              </At>
            ))}
            {run.marks.map(({ at, replica, kind }) => (
              <At x={xOf(at)} y={yOf(replica)} stroke={MARK_COLOURS[kind] ?? "var(--ok)"} stroke-width="2.4">
                {kind === "crashed" ? <path d="M-4-4l8 8m0-8l-8 8" /> : <circle r="4.5" fill="var(--surface)" />}
              </At>
            ))}
            <rect x={now} y={-top} width={known - now} height={height} fill="var(--paper)" opacity="0.68" />
          </At>
        </g>
        <path d={`M${left - shift + now} 0v${height}m-6 ${-height}h12l-6 8z`} stroke="var(--ink)" stroke-width="2" />
      </svg>
    </div>
  );
}

type Scale = (value: number) => number;

/** Lines with the same style share one path, because thousands of paths would be slow. */
function messageLines({ contents }: Run, messages: readonly Message[], xOf: Scale, yOf: Scale) {
  const styleOf = ({ phase, says }: Message) => ({
    stroke: says === null ? "var(--ink)" : contents.colourOf(says).fill,
    "stroke-width": phase === "propose" || phase === "request" ? 2 : 1.1,
    "stroke-dasharray": phase === "prepare" ? "3.5 2" : "none",
  });
  const lineOf = ({ from, to, sent, arrives, lost }: Message) => {
    const share = lost ? 0.5 : 1;
    return `M${xOf(sent)} ${yOf(from)}l${(xOf(arrives) - xOf(sent)) * share} ${(yOf(to) - yOf(from)) * share}`;
  };
  const alike = groupBy(messages, (message) => Object.values(styleOf(message)).join());
  return [...alike.values()].map((some) => <path d={some.map(lineOf).join("")} {...styleOf(some[0])} opacity="0.85" />);
}

/** The heights of the two rows of titles. A title takes the upper one if an earlier title is in its way. */
const TITLE_ROWS = [-6, -16];

function phaseTitles(run: Run, messages: readonly Message[], xOf: Scale, left: number, right: number) {
  const { viewChange, view } = run.facts.words;
  const names: Partial<Record<Phase, string>> = { ...phaseNames(run), elect: viewChange, lead: `new ${view}` };
  const titles: Readonly<{ name: string; x: number; end: number; y: number }>[] = [];
  let lastStep = "";
  for (const { phase, seq, says, sent } of messages) {
    const name = phase === "word" ? nameOr(run, says, "message") : names[phase]?.toLowerCase();
    const step = `${name} ${seq}`;
    const x = xOf(sent);
    if (name === undefined || step === lastStep || x < left) continue;
    const end = x + name.length * 6.2;
    // The title reaches past what the reader has seen.
    // Stop here, or a shorter title of a later step could take its place.
    if (end > right) break;
    const inTheWay = titles.filter((each) => each.end + 4 > x);
    const y = TITLE_ROWS.find((row) => inTheWay.every((each) => each.y !== row));
    if (y === undefined || inTheWay.some((each) => each.name === name)) continue;
    titles.push({ name, x, end, y });
    lastStep = step;
  }
  return titles.map(({ name, x, y }) => <Text x={x + 1} y={y} class="muted" font-size="10" text={name} />);
}
