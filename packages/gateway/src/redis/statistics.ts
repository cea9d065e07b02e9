import { mapFields } from "@bft/core";
import type { Reply } from "./reply.ts";

export class Statistics {
  readonly #commands: Record<string, Record<"calls" | "microseconds" | "rejected" | "failed", number>> = {};
  readonly #errors: Record<string, number> = {};
  readonly totals = { total_connections_received: 0, total_commands_processed: 0, total_error_replies: 0 };

  note(command: string | null, hasStarted: boolean, reply: Reply, milliseconds: number): void {
    const isError = typeof reply === "object" && reply !== null && "error" in reply;
    if (isError) {
      const kind = `errorstat_${reply.error.split(" ", 1)[0]}`;
      this.#errors[kind] = (this.#errors[kind] ?? 0) + 1;
      this.totals.total_error_replies += 1;
    }
    if (command === null) return;
    const name = `cmdstat_${command}`;
    this.#commands[name] ??= { calls: 0, microseconds: 0, rejected: 0, failed: 0 };
    const known = this.#commands[name];
    if (!hasStarted) known.rejected += 1;
    else {
      this.totals.total_commands_processed += 1;
      known.calls += 1;
      known.microseconds += Math.round(milliseconds * 1000);
      if (isError) known.failed += 1;
    }
  }

  get commands(): Readonly<Record<string, string>> {
    return mapFields(this.#commands, ({ calls, microseconds, rejected, failed }) => {
      const each = (microseconds / Math.max(1, calls)).toFixed(2);
      return `calls=${calls},usec=${microseconds},usec_per_call=${each},rejected_calls=${rejected},failed_calls=${failed}`;
    });
  }

  get errors(): Readonly<Record<string, string>> {
    return mapFields(this.#errors, (count) => `count=${count}`);
  }
}
