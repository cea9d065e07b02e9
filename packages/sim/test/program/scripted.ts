import type { Program } from "@bft/sim/program";
import { protocolOf } from "./support.ts";

type Body = Readonly<{ type: string; round: number; vote?: string; parent?: string; data?: string | null }>;
type ToyLine = Readonly<{ type: string; name?: string; from?: number; body?: Body }>;

export function sending(type: string, round: number, more: object = {}, to: unknown = "all") {
  return { do: "send", to, body: { type, height: 1, round, ...more } };
}

export function timer(ms: number, name = "view") {
  return { do: "timer", name, ms };
}

/** A program that can't restart, and whose messages are their own trees of fields. `react` gives its other actions. */
export function scripted(name: string, react: (line: ToyLine, id: number) => readonly object[]) {
  const hints = { signs: true, restarts: false, fields: true, phases: ["proposal", "vote"], timeoutMs: 300 };
  const opening = [
    { do: "declare", tolerates: "lies", ...hints },
    { do: "round", height: 1, round: 0 },
  ];
  return protocolOf(name, (): Program => {
    let id = 0;
    const answer = (text: string) => {
      const line = JSON.parse(text);
      if (line.type === "show") return [{ do: "fields", fields: line.body }];
      if (line.type === "forge") return [{ do: "send", to: [], body: line.fields }];
      if (line.type !== "init") return react(line, id);
      id = line.id;
      return [...opening, ...react(line, id)];
    };
    return { ask: (text) => JSON.stringify(answer(text)), end() {} };
  });
}
