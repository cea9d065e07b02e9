import { clamp } from "@bft/core";
import { useRef } from "preact/hooks";
import type { Playback } from "../playback.js";
import type { Run } from "../run/run.js";
import { draw } from "../screen.js";
import { nameOr, phaseNames } from "../text/names.js";
import { At, Text } from "./drawing.js";

/** Pixels per millisecond of story time. A long run gets a smaller scale. */
const [SCALE_MIN, SCALE_MAX] = [0.2, 0.75];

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
  const now = xOf(t);
  const known = Math.max(now, xOf(seen));
  const shift = Math.max(0, now - (width - left - 30) * 0.72);
  const seek = (event: PointerEvent) => {
    const x = event.clientX - (box.current?.getBoundingClientRect().left ?? 0) - left + shift;
    playback.seek(clock.timeAt(Math.max(0, x / scale)));
    draw();
  };
  const names = ["client", ...run.replicas.map((id) => `replica ${id}`)];
  // A line that begins left of the view can reach into it.
  const [from = 0, to = 0] = [shift - 200, shift + width].map((x) => clock.timeAt(Math.max(0, x / scale)));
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
          <At x={0} y={top + index * lane} font-size={lane < 14 ? 9.5 : 11}>
            <path d={`M${left} 0H${width}`} stroke="var(--line)" />
            {!isNarrow && <Text x={left - 12} y="4" text-anchor="end" class="muted" text={name} />}
          </At>
        ))}
        <g clip-path="url(#lanes)">
          <At x={left - shift} y={top}>
            {messageLines(run, { xOf, isInView: (time) => time > from && time < to, left: shift, right: known, lane, isNarrow })}
            <rect x={now} y={-top} width={known - now} height={height} fill="var(--paper)" opacity="0.68" />
          </At>
        </g>
        <path d={`M${left - shift + now} 0v${height}m-6 ${-height}h12l-6 8z`} stroke="var(--ink)" stroke-width="2" />
      </svg>
    </div>
  );
}

interface View {
  readonly xOf: (time: number) => number;
  readonly isInView: (time: number) => boolean;
  /** The titles of phases must fit between these x coordinates. */
  readonly left: number;
  readonly right: number;
  readonly lane: number;
  readonly isNarrow: boolean;
}

/** Lines with the same style share one path, because thousands of paths would be slow. */
function messageLines(run: Run, { xOf, isInView, left, right, lane, isNarrow }: View) {
  const x = (t: number) => Math.round(xOf(t) * 10) / 10;
  const y = (end: number) => (end < 0 ? 0 : end + 1) * lane;
  const shown = run.messages.filter(({ sent, arrives }) => isInView(arrives) || isInView(sent));
  const paths = new Map<string, { d: string; readonly colour: string; readonly width: number; readonly dashes: string }>();
  for (const { from, to, phase, says, sent, arrives, lost } of shown) {
    const colour = says === null ? "var(--ink)" : run.contents.colourOf(says).fill;
    const width = phase === "propose" || phase === "request" ? 2 : 1.1;
    const dashes = phase === "prepare" ? "3.5 2" : "none";
    const key = `${colour} ${width} ${dashes}`;
    const path = paths.get(key) ?? { d: "", colour, width, dashes };
    const [x1, y1, x2, y2] = [x(sent), y(from), x(arrives), y(to)];
    path.d += lost ? `M${x1} ${y1}L${(x1 + x2) / 2} ${(y1 + y2) / 2}` : `M${x1} ${y1}L${x2} ${y2}`;
    paths.set(key, path);
  }
  const titles: { readonly x: number; readonly name: string; readonly step: string }[] = [];
  const names = phaseNames(run);
  for (const { phase, seq, says, sent } of isNarrow ? [] : shown) {
    const word = phase === "word" ? nameOr(run, says, "message") : undefined;
    const [name, step, last] = [word ?? names[phase]?.toLowerCase(), `${word ?? phase} ${seq}`, titles.at(-1)];
    if (name === undefined || step === last?.step) continue;
    // If a title doesn't fit yet, stop. Otherwise, a shorter title of a later step could take its place.
    if (x(sent) + name.length * 6.2 > right) break;
    const end = last === undefined ? left : last.x + 4 + last.name.length * 6.2;
    if (x(sent) >= end) titles.push({ x: x(sent), name, step });
  }
  const executed = run.executions.filter(({ at, seq }) => isInView(at) && !run.unnumbered.has(seq));
  return (
    <g>
      {titles.map((title) => (
        <Text x={title.x + 1} y="-7" class="muted" font-size="10" text={title.name} />
      ))}
      {[...paths.values()].map(({ d, colour, width, dashes }) => (
        <path d={d} stroke={colour} stroke-width={width} stroke-dasharray={dashes} opacity="0.85" fill="none" />
      ))}
      <g stroke="var(--paper)" stroke-width="1.5">
        {executed.map(({ at, replica, says }) => (
          <rect x={x(at) - 4.5} y={y(replica) - 4.5} width="9" height="9" rx="2.5" fill={run.contents.colourOf(says).fill} />
        ))}
      </g>
      {run.marks.map(({ at, replica, kind }) => {
        if (!isInView(at)) return null;
        if (kind === "crashed")
          return <path d={`M${x(at) - 4} ${y(replica) - 4}l8 8m0-8l-8 8`} stroke="var(--alarm)" stroke-width="2.4" />;
        const colour = kind === "lies" ? "var(--alarm)" : "var(--ok)";
        return <circle cx={x(at)} cy={y(replica)} r="4.5" fill="var(--surface)" stroke={colour} stroke-width="2.4" />;
      })}
    </g>
  );
}
