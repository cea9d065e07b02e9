import { clamp } from "@bft/core";
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { Button } from "../drawing.tsx";

const GAP = 8;

type Props = Readonly<{ class: string; title: string; onClose(): void; children: ComponentChildren }>;

/** A panel beside the chosen cell, or at the bottom of a phone. It has the focus while it is open. */
export function Popover({ class: kind, title, onClose, children }: Props) {
  const box = useRef<HTMLElement>(null);
  useLayoutEffect(() => void (box.current && placeBesideCell(box.current)));
  useEffect(() => {
    const before = document.activeElement as HTMLElement | null;
    box.current?.focus({ preventScroll: true });
    return () => before?.focus({ preventScroll: true });
  }, []);
  return (
    <section class={`popover panel ${kind}`} role="dialog" aria-label={title} tabIndex={-1} ref={box}>
      <div class="row">
        <h2>{title}</h2>
        <Button aria-label="Close" title="Close (Esc)" onClick={onClose} text="×" />
      </div>
      {children}
    </section>
  );
}

/** The places are in percent of the window, because a projector's zoom changes the size of a pixel. */
function placeBesideCell(panel: HTMLElement): void {
  const cell = document.querySelector(".cells .chosen")?.getBoundingClientRect();
  if (cell === undefined) return;
  const { width, height } = panel.getBoundingClientRect();
  const left = cell.right + GAP + width <= innerWidth ? cell.right + GAP : cell.left - GAP - width;
  const top = clamp(cell.top - GAP, GAP, Math.max(GAP, innerHeight - height - GAP));
  panel.style.setProperty("--left", `${(100 * Math.max(GAP, left)) / innerWidth}%`);
  panel.style.setProperty("--top", `${(100 * top) / innerHeight}%`);
}
