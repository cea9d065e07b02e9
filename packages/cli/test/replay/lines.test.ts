import type { Effect, MachineStatus, MessageBase } from "@bft/core";
import { addProtocol } from "@bft/core/protocols";
import type { NotDone, ReplayedInput, ReplayedLife } from "@bft/replica";
import { expect } from "chai";
import { kindsText, type ReplayReport, replayExitCode, replayJson, replayLines, replayVerdict } from "../../src/replay/replay.ts";
import { lineText, lineWidth } from "../../src/terminal/line.ts";

const facts = {
  protocol: "pbft",
  replica: 1,
  replicas: 4,
  untilMs: 10_000,
  nowMs: 10_250,
  running: false,
  hasKey: true,
  dirFlag: " --dir lab",
};
const whole: ReplayedLife = {
  life: 0,
  notDone: null,
  inputsGone: 0,
  inputs: 40,
  inputsDone: 40,
  effects: 90,
  viewsEntered: 1,
  statesInstalled: 1,
  until: 5,
  boot: "b",
  tornBytes: 0,
  reached: { view: 1, lastExecuted: 12, lowWaterMark: 8 } as MachineStatus,
  lastDone: null,
};
const divergence = { index: 1, recorded: "persist", now: "start-timer", thrown: null } as const;
const lastDone: ReplayedInput = {
  number: 17,
  at: 5,
  input: { kind: "timer-fired", timer: "view-change" },
  divergence,
  recorded: ["cancel-timer", "persist", "broadcast"],
  effects: [
    { kind: "cancel-timer", timer: "status" },
    { kind: "start-timer", timer: "status", delayMs: 250 },
  ] as Effect<MessageBase>[],
};
const diverged = { lastDone, notDone: { kind: "diverged", detail: null } } as const;

function report(...lives: readonly Partial<ReplayedLife>[]): ReplayReport {
  return { ...facts, lives: lives.map((each, index) => ({ ...whole, life: index, ...each })), unreadable: 0 };
}

function text(of: ReplayReport, change: Partial<ReplayReport> = {}): string {
  return replayLines({ ...of, ...change }, 400)
    .map(lineText)
    .join("\n");
}

function notDone(kind: NotDone["kind"], detail: string | null = null): Partial<ReplayedLife> {
  return { notDone: { kind, detail }, inputsDone: 0, effects: 0, reached: null, inputsGone: 900 };
}

describe("the output of `bft replay`", () => {
  it("shows one row per run, followed by the totals", () => {
    const same = report({}, { viewsEntered: 0, statesInstalled: 0 });
    expect(text(same)).to.match(/^replica 1 \(pbft\), 2 recorded runs, until \d\d:\d\d:\d\d, 250 ms ago\n/);
    expect(text(same)).to.contain(
      "run 0    40 inputs and 90 effects replayed, entered 1 view, installed 1 state from other replicas, ended in view 1, executed 12, checkpoint 8",
    );
    expect(text(same)).to.match(/\nthe same: 80 inputs, 180 equal effects, 0 differences$/);
    expect([replayVerdict(same), replayExitCode(same)]).to.deep.equal(["same", 0]);
  });

  it("names a user's protocol as the likely cause of a difference", () => {
    const protocol = "./draws.js";
    addProtocol(protocol, { start: () => ({ advance() {} }) } as never);
    expect(text({ ...report(diverged), protocol }).replace(/\s+/g, " ")).to.contain(
      "The likely cause is that ./draws.js, or a package",
    );
  });

  it("asks the user to report a bug if the replay differs from the recording", () => {
    const differs = report({ ...diverged, inputsDone: 17, reached: null });
    const lines = text(differs);
    expect(lines).to.contain("differs: run 0, input 17: the view-change timer fires");
    expect(lines).to.contain("recorded: cancel-timer, persist, broadcast");
    expect(lines).to.contain("now:      cancel-timer, start-timer");
    expect(lines).to.contain("effect 2: recorded persist, now start-timer (starts the status timer: 250 ms)");
    expect(lines).to.contain("this is a bug in bft. Please report it");
    expect(lines).to.contain("bft replay 1 --run 0 --to 17 --json --dir lab");
    expect(lines).to.match(/\ndifferent: 17 inputs, 90 equal effects, 1 difference$/);
    expect([replayVerdict(differs), replayExitCode(differs)]).to.deep.equal(["diverged", 1]);
    const thrown = report({
      lastDone: { ...lastDone, effects: [], divergence: { ...divergence, thrown: "a slot without a batch", now: null } },
    });
    expect(text(thrown)).to.contain("it throws: a slot without a batch");
  });

  for (const [kind, words] of [
    ["beginning-gone", "its first 900 inputs were deleted"],
    ["base-too-large", "its initial state was too large"],
    ["unknown-protocol", "does not know its protocol"],
    ["damaged", "its recording is damaged (no \\u001b here)"],
  ] as const)
    it(`explains why a run cannot be replayed: ${kind}`, () => {
      const unknown = report(notDone(kind, kind === "damaged" ? "no \u001b here" : null), {});
      expect(text(unknown)).to.contain("run 0    40 inputs cannot be replayed: ").and.to.contain(words);
      expect(text(unknown)).to.match(/\nthe same, but not everything could be replayed: 40 inputs/);
      expect([replayVerdict(unknown), replayExitCode(unknown)]).to.deep.equal(["unknown", 2]);
    });

  it("shows how to begin a replayable run if the old run's first inputs were deleted", () => {
    const none = report(notDone("beginning-gone"));
    expect(text(none)).to.match(/begin a new run: bft restart 1 --dir lab\nnothing could be replayed$/);
  });

  it("says which parts of a recording cannot be replayed", () => {
    const rest = report({ notDone: { kind: "damaged", detail: null }, inputsDone: 30 });
    expect(text(rest)).to.contain("30 of 40 inputs and 90 effects replayed");
    expect(text(rest)).to.contain("the rest cannot be replayed: its recording is damaged after input 30");
    expect(text(report({ tornBytes: 7 }))).to.contain("its last 7 bytes are incomplete");
    const unreadable = { ...report({}), unreadable: 2 };
    expect(text(unreadable)).to.contain("2 files of the recording cannot be read at all");
    expect(replayExitCode(unreadable)).to.equal(2);
  });

  it("says that a running replica has stopped recording", () => {
    expect(text(report({}), { untilMs: null })).to.contain("1 recorded run, from before this host was last started");
    expect(text(report({}), { running: true, nowMs: 60_000 })).to.contain("50 s ago; it is running, but no longer records");
    expect(text(report({}), { running: true })).to.not.contain("no longer records");
  });

  it("fits the available width", () => {
    const lines = replayLines(report(diverged, notDone("beginning-gone")), 80);
    for (const line of lines) expect(lineWidth(line), lineText(line)).to.be.at.most(80);
  });

  it("has a JSON form with the same facts", () => {
    const json = replayJson(report(diverged, {}));
    expect(json).to.deep.include({ replica: 1, protocol: "pbft", verdict: "diverged", until: "1970-01-01T00:00:10.000Z" });
    expect(json.lives[0]?.divergence).to.deep.equal({
      number: 17,
      input: "the view-change timer fires",
      index: 1,
      recorded: ["cancel-timer", "persist", "broadcast"],
      now: ["cancel-timer", "start-timer"],
      thrown: null,
    });
    expect(Object.keys(json.lives[1] ?? {})).to.not.include.members(["boot"]);
  });

  it("combines consecutive effects of the same kind into one entry with a count", () => {
    expect(kindsText([])).to.equal("nothing");
    expect(kindsText(["send", "send", "persist", "send"])).to.equal("send x 2, persist, send");
  });
});
