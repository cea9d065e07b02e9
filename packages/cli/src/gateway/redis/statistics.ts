import { getOrCreate, mapFields } from "@bft/core";

type Calls = Record<"calls" | "microseconds" | "rejected" | "failed", number>;

export class Statistics {
  readonly #commands = new Map<string, Calls>();
  readonly #errors = new Map<string, number>();
  readonly totals = { total_connections_received: 0, total_commands_processed: 0, total_error_replies: 0 };

  note(command: string | null, milliseconds: number, error: string | null, hasStarted: boolean): void {
    if (error !== null) {
      const [word = "ERR"] = error.split(" ", 1);
      this.#errors.set(word, (this.#errors.get(word) ?? 0) + 1);
      this.totals.total_error_replies += 1;
    }
    if (command === null) return;
    const known = getOrCreate(this.#commands, `cmdstat_${command}`, () => ({
      calls: 0,
      microseconds: 0,
      rejected: 0,
      failed: 0,
    }));
    if (!hasStarted) known.rejected += 1;
    else {
      this.totals.total_commands_processed += 1;
      known.calls += 1;
      known.microseconds += Math.round(milliseconds * 1000);
      if (error !== null) known.failed += 1;
    }
  }

  get commands(): Readonly<Record<string, string>> {
    return mapFields(Object.fromEntries(this.#commands), ({ calls, microseconds, rejected, failed }) => {
      const each = (microseconds / Math.max(1, calls)).toFixed(2);
      return `calls=${calls},usec=${microseconds},usec_per_call=${each},rejected_calls=${rejected},failed_calls=${failed}`;
    });
  }

  get errors(): Readonly<Record<string, string>> {
    return Object.fromEntries([...this.#errors].map(([word, count]) => [`errorstat_${word}`, `count=${count}`]));
  }
}
