// Code and data reach the page as JSON in which `<` is escaped, so no string in them can become markup.

/** The board's code for the page, its style, and the code that plays its runs (scripts/lib/page.ts). */
type BoardParts = Readonly<{ script: string; style: string; worker: string }>;

/** Null if the page has no such element. */
export function dataIn<Data>(id: string): Data | null {
  return JSON.parse(document.getElementById(id)?.textContent ?? "null") as Data | null;
}

export function boardParts(): BoardParts {
  return dataIn("engine") as BoardParts;
}

/** The browser runs the code at once, but only if its digest is in the page's security policy. */
export function runScript(code: string): void {
  const script = Object.assign(document.createElement("script"), { text: code });
  document.head.append(script);
  script.remove();
}
