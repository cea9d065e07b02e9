import { Fragment } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { jsx, jsxs } from "preact/jsx-runtime";
import { boardParts, runScript } from "../embedded.ts";
import { draw, screen, show } from "../screen.tsx";

// The board is a script of its own (main.tsx), so that the pages without a board stay small.

/** What the board's script imports from the page's script, by the last part of each module's name. */
const bftPage = {
  hooks: { useEffect, useLayoutEffect, useRef, useState },
  "jsx-runtime": { Fragment, jsx, jsxs },
  screen: { draw, screen, show },
};

const shared = globalThis as { bftOpenBoard?: (address: string) => void };

export function isBoardAt(address: string): boolean {
  return document.getElementById("board") !== null || new URLSearchParams(address.slice(1)).has("board");
}

export function openBoard(address: string): void {
  if (shared.bftOpenBoard === undefined) load();
  shared.bftOpenBoard?.(address);
}

function load(): void {
  const { script, style } = boardParts();
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(style);
  document.adoptedStyleSheets = [sheet];
  Object.assign(globalThis, { bftPage });
  runScript(script);
}
