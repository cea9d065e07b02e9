import { printable } from "@bft/basics/format";

export type Attributes = Readonly<Record<string, string | number | null>>;

export function tag(name: string, attributes: Attributes, ...inside: readonly string[]): string {
  const list = Object.entries(attributes)
    .flatMap(([key, value]) => (value === null ? [] : ` ${key}="${typeof value === "number" ? round(value) : xmlText(value)}"`))
    .join("");
  const markup = inside.join("");
  return markup === "" ? `<${name}${list}/>` : `<${name}${list}>${markup}</${name}>`;
}

export function title(text: string): string {
  return `<title>${xmlText(text)}</title>`;
}

export function round(value: number): number {
  return Math.round(value * 100) / 100;
}

export function xmlText(text: string): string {
  return printable(text).replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);
}

export function svgImage(attributes: Attributes, parts: readonly string[]): string {
  return `${tag("svg", { xmlns: "http://www.w3.org/2000/svg", ...attributes, role: "img" }, parts.join("\n"))}\n`;
}
