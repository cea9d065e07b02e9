import type { ButtonHTMLAttributes, SVGAttributes } from "preact";
import type { Colour } from "../run/contents.js";
import type { Phase, Run } from "../run/run.js";

export type Moment = Readonly<{ run: Run; t: number }>;

export function Glyph({
  phase,
  r,
  colour: { fill, ink },
  text,
}: Readonly<{ phase: Phase; r: number; colour: Colour; text: string }>) {
  const isRing = phase === "prepare";
  const label = r >= 9 && <Text class="label" y={r * 0.36} font-size={r} fill={isRing ? "var(--ink)" : ink} text={text} />;
  if (isRing)
    return (
      <g>
        <circle r={r * 0.86} fill="var(--surface)" stroke={fill} stroke-width={r * 0.28} />
        {label}
      </g>
    );
  if (phase === "commit" || phase === "catch-up")
    return (
      <g>
        {phase === "catch-up" && <circle r={r * 1.32} fill="none" stroke={fill} stroke-width={r * 0.16} />}
        <circle r={r} fill={fill} />
        {r >= 6 && <Tick r={r} colour={ink} />}
      </g>
    );
  if (phase === "elect" || phase === "vote" || phase === "lead") {
    const inside = phase === "lead" ? "var(--ink)" : "var(--surface)";
    return <path d={`M0 ${-r}L${r} 0L0 ${r}L${-r} 0z`} fill={inside} stroke="var(--ink)" stroke-width={r * 0.2} />;
  }
  const w = r * Math.max(phase === "reply" ? 1.8 : 2.6, label === false ? 0 : text.length * 0.6 + 1);
  const h = r * 1.8;
  const [stroke, width] = phase === "proof" ? ["var(--alarm)", r * 0.28] : ["var(--paper)", 1.5];
  const frame = { fill, stroke, "stroke-width": width, rx: phase === "request" ? h / 2 : r * 0.3 };
  return (
    <g>
      <rect x={-w / 2} y={-h / 2} width={w} height={h} {...frame} />
      {label}
    </g>
  );
}

export function Tick({ r, colour }: { readonly r: number; readonly colour: string }) {
  const d = `M${-r * 0.42} ${r * 0.02}L${-r * 0.1} ${r * 0.36}L${r * 0.46} ${-r * 0.34}`;
  return <path d={d} fill="none" stroke={colour} stroke-width={r * 0.24} stroke-linecap="round" stroke-linejoin="round" />;
}

/** Draws the sign ≠, because the fonts of many systems don't have it. */
export function Unequal({ r, colour }: { readonly r: number; readonly colour: string }) {
  const d = `M${-r} ${-r / 2}h${2 * r}M${-r} ${r / 2}h${2 * r}M${r * 0.64} ${-r * 1.23}L${-r * 0.64} ${r * 1.23}`;
  return <path d={d} fill="none" stroke={colour} stroke-width={r * 0.36} stroke-linecap="round" />;
}

export function At({ x, y, ...others }: SVGAttributes<SVGGElement> & Readonly<{ x: number; y: number }>) {
  return <g transform={`translate(${x} ${y})`} {...others} />;
}

export function Text({ text, ...others }: SVGAttributes<SVGTextElement> & { readonly text: string | number }) {
  return <text {...others}>{text}</text>;
}

/** Browsers turn key presses into clicks only for real buttons. */
export function DrawnButton({ onPress, ...others }: SVGAttributes<SVGGElement> & { readonly onPress: () => void }) {
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    event.stopPropagation();
    onPress();
  };
  return <g role="button" aria-haspopup="dialog" tabindex={0} onClick={onPress} onKeyDown={onKeyDown} {...others} />;
}

export function Chip({ run, says, text }: { readonly run: Run; readonly says: string | null; readonly text: string | number }) {
  const { fill, ink } = says === null ? {} : run.contents.colourOf(says);
  return (
    <b class="chip" style={{ background: fill, color: ink }}>
      {text}
    </b>
  );
}

export function Button({ text, ...others }: ButtonHTMLAttributes<HTMLButtonElement> & { readonly text: string | number }) {
  return (
    <button type="button" {...others}>
      {text}
    </button>
  );
}
