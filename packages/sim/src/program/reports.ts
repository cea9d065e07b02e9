import type { ReportEffect } from "@bft/core";
import type { Place } from "../plan/holds.ts";
import { type Json, kindOf } from "./lines.ts";
import type { Action } from "./program.ts";

type Report = Extract<Action, { readonly do: "round" | "lock" | "vote" }>;

/** Turns what a program reports about itself into trace events. A program can repeat a report after every line. */
export class Reports {
  #round: Extract<Report, { readonly do: "round" }> | null = null;
  #lock = "";

  eventsFor(report: Report): readonly ReportEffect[] {
    const { height, round } = report;
    switch (report.do) {
      case "vote":
        return [{ kind: "voted", height, round, phase: report.type, value: report.value }];
      case "round": {
        const before = this.#round;
        this.#round = report;
        return before?.height === height && before.round === round ? [] : [{ kind: "round-entered", height, round }];
      }
      case "lock": {
        const before = this.#lock;
        this.#lock = report.value === null ? "" : `${height} ${round} ${report.value}`;
        return before === this.#lock ? [] : [{ kind: "locked", height, round, value: report.value }];
      }
    }
  }

  get round(): Omit<Place, "type"> | null {
    return this.#round;
  }

  /** What a message is about. If it doesn't say so, it is about the height and the round of its sender. */
  placeOf(body: Json, nextHeight: number): Place {
    return placeIn(body, { height: this.#round?.height ?? nextHeight, round: this.#round?.round ?? 0 });
  }
}

export function placeIn(body: Json | undefined, otherwise: Omit<Place, "type">): Place {
  const { height, round, view } = (body ?? {}) as Readonly<Record<string, Json>>;
  const whole = (value: Json | undefined) => (Number.isSafeInteger(value) ? (value as number) : null);
  return { height: whole(height) ?? otherwise.height, round: whole(round) ?? whole(view) ?? otherwise.round, type: kindOf(body) };
}
