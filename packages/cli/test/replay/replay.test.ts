import type { Effect, MachineStatus, MessageBase } from "@bft/core";
import type { NotDone, ReplayEvent } from "@bft/replica";
import { expect } from "chai";
import { reportOf } from "../../src/replay/replay.js";

const cancel: Effect<MessageBase> = { kind: "cancel-timer", timer: "view-change" };
const entered = { kind: "view-entered", view: 1, primary: 1 } as Effect<MessageBase>;

function begins(life: number, notDone: NotDone | null = null, inputsBefore = 0): ReplayEvent {
  return { kind: "life", life, notDone, inputsBefore, boot: "boot" };
}

function input(life: number, number: number, effects: readonly Effect<MessageBase>[] = [cancel]): ReplayEvent {
  const recorded = effects.map(({ kind }) => kind);
  return { kind: "input", life, number, at: 100 + number, input: { kind: "start" }, effects, recorded, divergence: null };
}

function ended(life: number): ReplayEvent {
  const status = { view: 1, lastExecuted: 7, lowWaterMark: 4 } as MachineStatus;
  return { kind: "ended", life, status };
}

function lives(...events: readonly ReplayEvent[]) {
  return reportOf(events, () => undefined).lives;
}

describe("a replay report", () => {
  it("summarizes each run separately", () => {
    const begun: number[] = [];
    const { lives, unreadable } = reportOf(
      [begins(0), input(0, 1), input(0, 2, [entered, cancel]), ended(0), begins(3), input(3, 1), ended(3)],
      (life) => void begun.push(life),
    );
    expect(begun).to.deep.equal([0, 3]);
    expect(unreadable).to.equal(0);
    expect(lives[0]).to.deep.include({
      life: 0,
      inputs: 2,
      inputsDone: 2,
      effects: 3,
      viewsEntered: 1,
      until: 102,
      notDone: null,
    });
    expect(lives[1]).to.deep.include({ life: 3, inputs: 1, inputsDone: 1, effects: 1, viewsEntered: 0, until: 101 });
    expect(lives[1]?.reached).to.deep.equal({ view: 1, lastExecuted: 7, lowWaterMark: 4 });
  });

  for (const [kind, detail] of [
    ["beginning-gone", null],
    ["base-too-large", null],
    ["unknown-protocol", null],
    ["damaged", null],
    ["damaged", "clients must be at least 0"],
  ] as const)
    it(`explains why a run cannot be replayed: ${detail ?? kind}`, () => {
      const skipped: ReplayEvent = { kind: "skipped", life: 0, number: 10, at: 5, because: null };
      const [life] = lives(begins(0, { kind, detail }, 9), skipped);
      expect(life).to.deep.include({ notDone: { kind, detail }, inputsGone: 9, inputs: 1, inputsDone: 0, until: 5 });
    });

  it("says that a damaged input ended the replay", () => {
    const [life] = lives(
      begins(0),
      input(0, 1),
      { kind: "skipped", life: 0, number: 2, at: 6, because: "payload-truncated: x" },
      { kind: "skipped", life: 0, number: 3, at: 7, because: null },
    );
    expect(life).to.deep.include({
      inputs: 3,
      inputsDone: 1,
      until: 7,
      notDone: { kind: "damaged", detail: "payload-truncated: x" },
    });
  });

  it("treats a run as damaged if it contains more than one incomplete record", () => {
    const torn: ReplayEvent = { kind: "torn", life: 0, bytes: 7 };
    expect(lives(begins(0), input(0, 1), torn)[0]).to.deep.include({ notDone: null, tornBytes: 7 });
    const [gap] = lives(begins(0), input(0, 1), torn, torn);
    expect(gap?.notDone?.kind).to.equal("damaged");
  });

  it("counts the matching effects before the first difference", () => {
    const divergence = { index: 1, recorded: "persist", now: "view-entered", thrown: null };
    const effects = [cancel, entered];
    const [life] = lives(begins(0), input(0, 1), {
      ...(input(0, 2, effects) as Extract<ReplayEvent, { kind: "input" }>),
      recorded: ["cancel-timer", "persist"],
      divergence,
    });
    expect(life).to.deep.include({ effects: 2, notDone: { kind: "diverged", detail: null } });
    expect(life?.diverged).to.deep.include({ divergence, number: 2, effects, recorded: ["cancel-timer", "persist"] });
  });

  it("counts unreadable files", () => {
    expect(reportOf([{ kind: "unreadable" }], () => undefined)).to.deep.equal({ lives: [], unreadable: 1 });
  });
});
