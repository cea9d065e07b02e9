import { Computer, Cores } from "../../src/perf/computer.ts";
import { linksOf } from "../../src/perf/links.ts";
import { Scheduler } from "../../src/world/scheduler.ts";

/** Computer 0 sends to computer 1. Only the network takes time. */
export function wire({ loss = 0, roundTripMs = 100, megabitsPerSecond = Number.POSITIVE_INFINITY }) {
  const scheduler = new Scheduler();
  const links = linksOf({ roundTripMs: [[roundTripMs]], jitter: 0, loss, seed: 1 }, 2, scheduler);
  const msPerByte = 8 / (1000 * megabitsPerSecond);
  const computer = (index: number) => new Computer({ index, region: 0, cores: new Cores(1), msPerByte }, scheduler);
  const [sender, receiver] = [computer(0), computer(1)];
  const send = (bytes: number, arrive: () => void, kind?: string) => links.send(sender, receiver, bytes, 0, arrive, kind);
  const finish = () => {
    while (scheduler.step());
  };
  return {
    links,
    sender,
    send,
    finish,
    /** The mean time of messages that are sent one at a time. */
    latencyMs(bytes: number, count: number): number {
      let total = 0;
      for (let i = 0; i < count; i++) {
        const began = scheduler.now;
        send(bytes, () => {
          total += scheduler.now - began;
        });
        finish();
      }
      return total / count;
    },
    /** The megabits per second of one long transfer. */
    throughput(bytes = 30e6): number {
      return (8 * bytes) / 1000 / this.latencyMs(bytes, 1);
    },
  };
}
