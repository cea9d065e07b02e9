import { ascending, type Machine, type MessageBase, type ReplicaId, replicaId, type Service } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { type Driver, portsOf } from "@bft/net";
import type { Asked } from "../admin/protocol.ts";
import type { ReplicaEvent } from "../admin/status.ts";
import { replicaConfigOf } from "../cluster/config.ts";
import { writeLie } from "../cluster/custom-module.ts";
import type { AuditTrail } from "./audit-trail.ts";
import type { ReplicaParts } from "./options.ts";
import type { RaceGate } from "./race-gate.ts";

/** The parts of a replica that a lie uses or changes. */
export interface LieParts extends ReplicaParts {
  readonly machine: Machine;
  readonly service: Service;
  readonly driver: Driver<MessageBase>;
  readonly auditTrail: AuditTrail;
  readonly race: RaceGate;
}

/** Switches a replica's Byzantine behaviour on and off. The machine stays honest; the lie rewrites its effects. */
export class LieControl {
  /** The order that is in effect, and what that lie does in words. Null while the replica is honest. */
  current: (Asked<"behave"> & { readonly summary: string | undefined }) | null = null;
  readonly #parts: LieParts;
  readonly #report: (event: ReplicaEvent["event"]) => void;

  constructor(parts: LieParts, report: (event: ReplicaEvent["event"]) => void) {
    this.#parts = parts;
    this.#report = report;
  }

  behave({ behaviour: name, accomplices: others, code }: Asked<"behave">): void {
    const { id, cluster, paths, keyring, behaviour, machine, service, driver, auditTrail, race } = this.#parts;
    const config = replicaConfigOf(cluster, id);
    const accomplices = accomplicesOf(id, others, config.replicas);
    if (name !== null && code !== null) writeLie(paths, name, code);
    const context = { protocol: protocolNamed(cluster.protocol).name, config, ports: portsOf(keyring), service, accomplices };
    const lie = name === null ? null : behaviour(name, { ...context, state: machine.state(), rivals: race.rivals });
    auditTrail.behaviourChanged(name);
    driver.setBehaviour(lie);
    this.current = lie && { behaviour: name, accomplices: others, code: null, summary: lie.summary };
    this.#report({ kind: "behaviour", behaviour: name });
  }
}

function accomplicesOf(self: number, others: readonly number[], replicas: number): readonly ReplicaId[] {
  const unknown = others.find((id) => id < 0 || id >= replicas);
  if (unknown !== undefined) throw new RangeError(`replica ${unknown} does not exist, so it cannot be an accomplice`);
  return ascending(new Set([self, ...others])).map(replicaId);
}
