import type { ButtonHTMLAttributes, SVGAttributes } from "preact";
import type { Colour } from "../run/contents.ts";
import type { Phase, Run } from "../run/run.ts";

export function glyph(phase: Phase, r: number, { fill, ink }: Colour, text = "") {
  const isRing = phase === "prepare";
  const room = r * (text.length * 0.6 + 0.8);
  const label = r >= 9 && <Label y={r * 0.36} size={r} room={room} fill={isRing ? "var(--ink)" : ink} text={text} />;
  if (isRing) return [ring(r, fill), label];
  if (phase === "commit" || phase === "catch-up")
    return (
      <g>
        {phase === "catch-up" && <circle r={r * 1.32} fill="none" stroke={fill} stroke-width={r * 0.16} />}
        <circle r={r} fill={fill} />
        {r >= 6 && sign("tick", r, ink)}
      </g>
    );
  if (phase === "elect" || phase === "vote" || phase === "lead") {
    const inside = phase === "lead" ? "var(--ink)" : "var(--surface)";
    return <path d={`M0 ${-r}L${r} 0L0 ${r}L${-r} 0z`} fill={inside} stroke="var(--ink)" stroke-width={r * 0.2} />;
  }
  const w = r * Math.max(phase === "reply" ? 1.8 : 2.6, label === false ? 0 : text.length * 0.6 + 1);
  const h = r * 1.8;
  const [stroke, width] = phase === "proof" ? ["var(--lie)", r * 0.28] : ["var(--paper)", 1.5];
  const rx = phase === "request" ? h / 2 : r * 0.3;
  return [<rect x={-w / 2} y={-h / 2} width={w} height={h} rx={rx} fill={fill} stroke={stroke} stroke-width={width} />, label];
}

export function ring(r: number, colour: string) {
  return <circle r={r * 0.86} fill="var(--surface)" stroke={colour} stroke-width={r * 0.28} />;
}

/** The signs are drawn, because the fonts of many systems don't have ≠. Their radius is 1. */
const SIGNS = {
  tick: { d: "M-0.42 0.02L-0.1 0.36L0.46 -0.34", "stroke-width": 0.24, "stroke-linejoin": "round" },
  unequal: { d: "M-1 -0.5h2M-1 0.5h2M0.64 -1.23L-0.64 1.23", "stroke-width": 0.36 },
} as const;

export function sign(name: keyof typeof SIGNS, r: number, colour: string, x = 0, y = 0) {
  return (
    <path {...SIGNS[name]} transform={`translate(${x} ${y}) scale(${r})`} fill="none" stroke={colour} stroke-linecap="round" />
  );
}

export function At({ x = 0, y = 0, ...others }: SVGAttributes<SVGGElement>) {
  return <g transform={`translate(${x} ${y})`} {...others} />;
}

export function Text({ text, ...others }: SVGAttributes<SVGTextElement> & { readonly text: string | number }) {
  return <text {...others}>{text}</text>;
}

let ruler: CanvasRenderingContext2D | null = null;

/** A text on a shape. If its letters are unusually wide, they get narrower, so that they stay within `room`. */
export function Label({ size, room, ...others }: Parameters<typeof Text>[0] & Readonly<Record<"size" | "room", number>>) {
  ruler ??= document.createElement("canvas").getContext("2d");
  if (ruler !== null) ruler.font = `680 ${size}px Inter, system-ui, sans-serif`;
  const isTooWide = (ruler?.measureText(String(others.text)).width ?? 0) > room;
  return (
    <Text class="label" font-size={size} {...(isTooWide && { textLength: room, lengthAdjust: "spacingAndGlyphs" })} {...others} />
  );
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
