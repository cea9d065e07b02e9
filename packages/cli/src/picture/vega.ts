import type { TopLevelSpec } from "vega-lite";
import { title } from "./markup.ts";
import { pngOf } from "./png.ts";

declare module "vega" {
  /** Vega's own types lack this object. */
  const textMetrics: { width(item: { readonly fontSize?: number }, text: unknown): number };
}

/** Average width of a letter, as a share of the font size. Without a canvas, Vega assumes 0.8, which leaves gaps. */
export const LETTER = 0.52;

export async function svgOf(specification: TopLevelSpec, widthMm: number): Promise<string> {
  // These libraries are large, so load them only when needed.
  const [{ parse, textMetrics, View }, { compile }] = await Promise.all([import("vega"), import("vega-lite")]);
  textMetrics.width = ({ fontSize = 11 }, text) => String(text).length * fontSize * LETTER;
  const view = new View(parse(compile(specification).spec), { renderer: "none" });
  const svg = await view.toSVG();
  view.finalize();
  return svg.replace(/width="([\d.]+)" height="([\d.]+)"([^>]*>)/, (_, width: string, height: string, rest: string) => {
    const heightMm = (widthMm * Number(height)) / Number(width);
    return `role="img" width="${widthMm}mm" height="${heightMm.toFixed(2)}mm"${rest}${title(specification.description ?? "")}`;
  });
}

export const PLOT_FORMATS = ["svg", "png", "json"] as const;
export type PlotFormat = (typeof PLOT_FORMATS)[number];

/** A plot that is saved as SVG and as PNG is drawn only once. */
const drawn = new WeakMap<TopLevelSpec, string>();

export async function plotFile(specification: TopLevelSpec, format: PlotFormat, widthMm: number) {
  if (format === "json") return `${JSON.stringify(specification, null, 2)}\n`;
  const svg = drawn.get(specification) ?? (await svgOf(specification, widthMm));
  drawn.set(specification, svg);
  return format === "svg" ? svg : pngOf(svg, widthMm);
}
