import { range, type TraceEvent } from "@bft/core";
import { FLAWED } from "@bft/core/flaws";
import { addProtocol } from "@bft/core/protocols";
import { readLiesWith } from "../../../lies/src/custom-lie.ts";
import type { Plan } from "../../src/plan/plan.ts";
import { simulate } from "../../src/run/simulate.ts";
import { parseTranscript } from "../../src/transcript/transcript.ts";
import type { Proof } from "./proofs.ts";

/** Registers a protocol of the collection, and returns its name in plans. */
export function added(name: string, isRepaired: boolean): string {
  const path = `./${name}${isRepaired ? "-repaired" : ""}.ts`;
  addProtocol(path, (FLAWED[name] as (typeof FLAWED)[string])(isRepaired));
  return path;
}

export function planOf(protocol: string, { script, replicas = 4, twin, lie }: Proof): Plan {
  if (lie !== undefined) readLiesWith(lie);
  const parsed = parseTranscript(`purpose: a proof
seed: 1
protocol: ${protocol}
service: kv
f: 1
replicas: ${replicas}
clients: 2
liars: ${lie === undefined ? "none" : "0 ./lie.js"}
twins: ${twin ?? "none"}
lying clients: none
checkpoint interval: 128
pipeline depth: 1
batch operations: 1
client window: 1
view change timeout: 1000 ms
status interval: 5000 ms
client retry: 20000 ms
reads: ordered
compact log: yes
digests per step: 200
clock rates: ${range(replicas).fill(1).join(" ")}
delay from: 1 ms
delay to: 1 ms
late: 0
late to: 0 ms
drop: 0
duplicate: 0
reorder: no
script:${script}
expect: holds`);
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.transcript.plan;
}

export function play(plan: Plan) {
  const events: TraceEvent[] = [];
  return { ...simulate(plan, (event) => events.push(event)), events };
}
