import type { LogEntry } from "@bft/core";
import { expect } from "chai";
import { Outbox } from "../src/outbox.ts";

describe("the outbox", () => {
  const record = (n: number): LogEntry => ({ kind: "persist", record: Uint8Array.of(n), sync: true });

  for (const fails of [false, true])
    it(`when it closes, ${fails ? "writes nothing more after a failure" : "writes the records that wait, but sends nothing"}`, async () => {
      const written: LogEntry[] = [];
      const released: string[] = [];
      const errors: unknown[] = [];
      const log = {
        append: async (entries: readonly LogEntry[]) => {
          await new Promise((resolve) => setImmediate(resolve));
          if (fails) throw new Error("the disk is full");
          written.push(...entries);
        },
      };
      const outbox = new Outbox<string>(
        log,
        (outs) => released.push(...outs),
        (error) => errors.push(error),
      );
      outbox.write(record(1));
      outbox.flush();
      outbox.write(record(2));
      outbox.send("after 2");
      await outbox.close();
      expect(written).to.deep.equal(fails ? [] : [record(1), record(2)]);
      expect(errors).to.have.length(fails ? 1 : 0);
      expect(released).to.deep.equal([]);
    });

  it("releases a message only after its records have been written", async () => {
    const appends: (readonly LogEntry[])[] = [];
    const ends: (() => void)[] = [];
    const released: string[][] = [];
    const log = {
      append: (entries: readonly LogEntry[]) => {
        appends.push(entries);
        return new Promise<void>((resolve) => ends.push(resolve));
      },
    };
    const outbox = new Outbox<string>(
      log,
      (outs) => outs.length > 0 && released.push([...outs]),
      (error) => {
        throw error;
      },
    );
    const turn = (entries: readonly LogEntry[], ...outs: readonly string[]) => {
      for (const entry of entries) outbox.write(entry);
      for (const out of outs) outbox.send(out);
      outbox.flush();
    };
    const settle = async () => {
      ends.shift()?.();
      await new Promise((resolve) => setImmediate(resolve));
    };
    const checkpoint = { kind: "checkpoint-stable", seq: 2 } as LogEntry;
    outbox.send("before");
    turn([record(1)], "a");
    turn([record(2), checkpoint], "b");
    turn([record(3)], "c");
    expect(released.splice(0)).to.deep.equal([["before"]]);
    await settle();
    turn([checkpoint], "d");
    await settle();
    await settle();
    expect(appends).to.deep.equal([[record(1)], [record(2), checkpoint, record(3)], [checkpoint]]);
    expect(released).to.deep.equal([["a"], ["b", "c"], ["d"]]);
  });
});
