import { readFileSync } from "node:fs";
import type { TraceEvent } from "@bft/core";
import { simulate } from "@bft/sim";
import { expect } from "chai";
import * as fc from "fast-check";
import { anyCharacter } from "../../../../test/support/characters.ts";
import { inManual } from "../../../../test/support/project.ts";
import { formatEvent } from "../../src/transcript/event.ts";
import { differenceFrom, parseTranscript, type Transcript, tracedRun, writeTranscript } from "../../src/transcript/transcript.ts";
import { plans, SAMPLE } from "./plans.ts";

const TRACE = [
  "        0 ms  replica 0   starts: view 0, executed 0, stable 0",
  '     1.25 ms  client 0    submits #1 "set x 1"',
];

function sample(other: Partial<Transcript> = {}): Transcript {
  return { purpose: "shows all that there is", plan: SAMPLE, violated: "agreement", trace: TRACE, ...other };
}

const TEXT = writeTranscript(sample());

describe("a transcript", () => {
  it("can order messages after the end of faults, as that of a livelock does", () => {
    const plan = {
      ...SAMPLE,
      actions: [{ at: SAMPLE.heal.at + 7, kind: "deliver", message: "3a1722ad2c2e7ae9", receiver: 1 } as const],
    };
    const parsed = parseTranscript(writeTranscript(sample({ plan })));
    expect(parsed.ok && parsed.transcript.plan).to.deep.equal(plan);
  });

  it("is plain text", () => {
    for (const line of [
      "purpose: shows all that there is",
      "seed: 42",
      "f: 1",
      "liars: 1 equivocate",
      "twins: 3",
      "clock rates: 1 0.95 1 1.05",
      "delay to: 20.5 ms",
      '      0 ms  client 0 submits "set x 1", "say \\"hi\\", \\\\ or\\nnot"',
      '    0.5 ms  client 1 reads "get x"',
      "    100 ms  kill 2 after 3 effects, 1 record torn",
      "    100 ms  kill 2",
      "    105 ms  power-cut 0, 1000 records torn",
      "    110 ms  wipe 2",
      "    120 ms  restart 2",
      "    130 ms  link 0,1 2,3 --drop 1 --one-way",
      "    135 ms  part 0 from 1, 2",
      "    140 ms  clog the links from 0 to none",
      "    150 ms  slow 4 to 5 ms per input",
      "    160 ms  heal",
      "    180 ms  cut client 0 off from 1, 2",
      "    145 ms  lose every view-change from 0 to 1, 2",
      "    146 ms  lose every message of view 3 from 1 to 0",
      "    200 ms  end of faults; 0, 2 must finish within 20000 ms; clients are idle; 3 receive nothing; then wipe 2, kill 0, blackout",
      "expect: agreement violated",
    ])
      expect(TEXT.split("\n")).to.include(line);
  });

  it("can be written and parsed without loss", () => {
    for (const transcript of [sample(), sample({ violated: null }), sample({ trace: null }), sample({ trace: [] })])
      expect(parseTranscript(writeTranscript(transcript))).to.deep.include({ ok: true, transcript });
  });

  it("is compared with today's sentences if an earlier release wrote it", () => {
    const today = (event: TraceEvent) => formatEvent(event).replace(/^ *1\.25 ms {2}/, "");
    const former = [
      ["replica 2   loses its power", "replica 2   loses power"],
      ["replica 2   lies from now on: collude", "replica 2   starts to lie: collude"],
      ["client 0    lies from now on: two-faced", "client 0    starts to lie: two-faced"],
      ["replica 2   stops, for a bug: no slot", "replica 2   stops because of a bug: no slot"],
      ["replica 2   votes again from 16 on", today({ kind: "votes-again", at: 1.25, replica: 2, seq: 16 })],
      ["replica 2   votes again since checkpoint 16", today({ kind: "votes-again", at: 1.25, replica: 2, seq: 16 })],
      [
        "replica 2   abstains from voting until checkpoint 16 is stable",
        today({ kind: "abstaining", at: 1.25, replica: 2, until: null }),
      ],
      ['client 0    asks #3 "heals; "', 'client 0    submits #3 "heals; "'],
      ['client 0    asks #3 to read "get x"', 'client 0    submits the read #3 "get x"'],
      ["client 0    asks #3 again as #4, to be ordered", "client 0    submits #3 again as #4"],
      ['client 0    is answered #3: "ok" at 5', 'client 0    gets the answer to #3: "ok" at 5'],
      ["client 0    ends, and another program takes over its key", "client 0    restarts"],
      ["world       heals; 0, 1 must finish within 500 ms", "world       the network heals; 0, 1 must finish within 500 ms"],
      ["replica 2   crashes", "replica 2   crashes"],
    ].map((pair) => pair.map((text) => `     1.25 ms  ${text}`) as [string, string]);
    const parsed = parseTranscript(writeTranscript(sample({ trace: former.map(([line]) => line) })));
    expect(parsed.ok && parsed.transcript.trace).to.deep.equal(former.map(([, line]) => line));
  });

  it("can be written and parsed without loss, whatever plan it contains", async () => {
    await fc.assert(
      fc.property(plans, (plan) => {
        const transcript = sample({ plan });
        expect(parseTranscript(writeTranscript(transcript))).to.deep.include({ ok: true, transcript });
      }),
      { numRuns: 300 },
    );
  });

  it("of an earlier release lacks some settings, and then means the former values", () => {
    const later = /^(echo|batch bytes|operation steps|answer bytes): .*\n/gm;
    const parsed = parseTranscript(TEXT.replace(later, ""));
    expect(parsed.ok && parsed.transcript.plan.network.echo).to.equal(0);
    expect(parsed.ok && parsed.transcript.plan.settings).to.include({
      batchBytesMax: 8192,
      operationSteps: 0,
      answerBytesMax: 1 << 20,
    });
  });

  it("says that links lose repeated messages, but only if they do", () => {
    const transcript = sample({ plan: { ...SAMPLE, network: { ...SAMPLE.network, once: true } } });
    expect(parseTranscript(writeTranscript(transcript))).to.deep.include({ ok: true, transcript });
    expect(TEXT).to.not.include("repeated messages");
  });

  it("can contain comments and empty lines", () => {
    const relaxed = `# a comment\r\n${TEXT.replaceAll("\n", "\r\n").replace("script:", "# here it begins\r\n\r\nscript:")}\r\n\r\n`;
    expect(parseTranscript(relaxed)).to.deep.include({ ok: true, transcript: sample() });
  });

  it("has its `purpose` on one line, even if the original text has several lines", () => {
    expect(writeTranscript(sample({ purpose: " two\nlines " }))).to.equal(writeTranscript(sample({ purpose: "two lines" })));
  });
});

describe("a transcript with a mistake", () => {
  const lines = TEXT.split("\n");
  const lineOf = (text: string) => lines.findIndex((line) => line.includes(text)) + 1;
  /** The wrong text, the text that it replaces, the number of the wrong line, and the expected error. */
  const cases: readonly (readonly [instead: string, of: string, line: number, says: RegExp])[] = [
    ["seed: many", "seed: 42", lineOf("seed"), /seed must be a whole number such as 3, got "many"/],
    ["seed: 99999999999999999999", "seed: 42", lineOf("seed"), /whole number/],
    ["sneed: 42", "seed: 42", lineOf("seed"), /"sneed: 42" is not a setting; the settings are: purpose, seed, protocol/],
    ["seed: 42\nseed: 42", "seed: 42", lineOf("seed") + 1, /seed is already in line 3; remove one of the two lines/],
    ["", "protocol: pbft\n", lineOf("script:") - 1, /the setting protocol is missing/],
    ["purpose:", "purpose: shows all that there is", 1, /purpose must be one line that says what the scenario shows/],
    ["purpose: again\nseed: 42", "seed: 42", lineOf("seed"), /purpose is already in line 1; remove one/],
    ["replicas: 1000000000", "replicas: 4", lineOf("replicas"), /replicas must be from 1 to 1000/],
    ["replicas: 5", "replicas: 4", lineOf("clock rates"), /clock rates: expected one for each of the 5 replicas, got 4/],
    ["drop: 2", "drop: 0.25", lineOf("drop"), /drop must be from 0 to 1/],
    ["drop: -1", "drop: 0.25", lineOf("drop"), /drop must be a number such as 20 or 0.5/],
    ["delay to: 20", "delay to: 20.5 ms", lineOf("delay to"), /delay to must be a time such as 20 ms, got "20"/],
    [
      "delay from: 30 ms\ndelay to",
      "delay to",
      lineOf("delay to") + 1,
      /delay to: it must not be less than delay from, which is 30 ms/,
    ],
    ["reads: slow", "reads: fast", lineOf("reads:"), /reads must be ordered or fast, got "slow"/],
    [
      "liars: 7 equivocate",
      "liars: 1 equivocate",
      lineOf("liars:"),
      /liars: replica 7 does not exist; this plan has replicas 0 to 3/,
    ],
    ["liars: 1 silent, 1 silent", "liars: 1 equivocate", lineOf("liars:"), /liars: replica 1 is listed twice/],
    ["liars: equivocate", "liars: 1 equivocate", lineOf("liars:"), /such as 1 silent, got "equivocate"/],
    ["twins: 4", "twins: 3", lineOf("twins:"), /twins: replica 4 does not exist; this plan has replicas 0 to 3/],
    ["kill 9 after", "kill 2 after", lineOf("kill 2 after"), /replica 9 does not exist; this plan has replicas 0 to 4/],
    ["restart 5", "restart 2", lineOf("restart"), /replica 5 does not exist/],
    [
      "explode replica 2",
      "restart 2",
      lineOf("restart"),
      /"explode" is not a fault; available faults: kill, .*; a transcript can also contain: client … submits/,
    ],
    ["reads get x", 'reads "get x"', lineOf('reads "'), /operations must be JSON strings .* such as "set x 1"/],
    ['reads "get x" "get y"', 'reads "get x"', lineOf('reads "'), /with commas between them/],
    ['reads "\\q"', 'reads "get x"', lineOf('reads "'), /must be JSON strings.*quotation mark/],
    ["50 ms  restart", "120 ms  restart", lineOf("restart"), /in order of time, but the previous line is at 115 ms/],
    ["soon  restart", "120 ms  restart", lineOf("restart"), /an action must begin with its time, such as 1200 ms/],
    ["1e999 ms  restart", "120 ms  restart", lineOf("restart"), /the time of an action must be a number/],
    [
      "end of faults; 0, 2, 5 must finish",
      "end of faults; 0, 2 must finish",
      lineOf("end of faults;"),
      /replica 5 does not exist/,
    ],
    [
      "100 ms  end of",
      "200 ms  end of",
      lineOf("end of faults;"),
      /must be in order of time, but the previous line is at 180 ms/,
    ],
    [
      "expect: peace",
      "expect: agreement violated",
      lineOf("expect:"),
      /a line such as "expect: agreement violated", "once:" or "repeat:" after the end of faults, got "expect: peace"/,
    ],
    ["track:", "trace:", lineOf("trace:"), /"trace:" or the end of the file, got "track:"/],
  ];
  for (const [instead, of, line, says] of cases) {
    it(`is rejected if it has ${JSON.stringify(instead)} instead of ${JSON.stringify(of)}`, () => {
      const parsed = parseTranscript(TEXT.replace(of, instead));
      if (parsed.ok) expect.fail("it was read");
      expect(parsed.error).to.match(says);
      expect(parsed.line).to.equal(line);
      expect(parsed.error.startsWith(`line ${line}: `)).to.equal(true);
    });
  }

  it("is rejected if it names more clients than its settings have", () => {
    const text = TEXT.replace("client 1 reads", "client 5 reads");
    expect(parseTranscript(text)).to.have.nested.property("transcript.plan.clients", 6);
    expect(parseTranscript(`clients: 2\n${text}`))
      .to.have.property("error")
      .that.matches(/client 5 does not exist; this plan has clients 0 to 1/);
  });

  it("is rejected if it ends too early", () => {
    const upTo = (text: string) => parseTranscript(lines.slice(0, lineOf(text)).join("\n"));
    expect(upTo("reorder"))
      .to.have.property("error")
      .that.matches(/the script is missing/);
    expect(upTo("cut client"))
      .to.have.property("error")
      .that.matches(/the end of faults is missing/);
    expect(parseTranscript("")).to.deep.include({ ok: false, line: 1 });
  });

  it("is rejected with a one-line error", async () => {
    const hostile = fc.oneof(
      fc.string({ unit: anyCharacter }),
      fc
        .tuple(fc.nat(TEXT.length), fc.nat(8), fc.string({ unit: anyCharacter }))
        .map(([at, length, other]) => TEXT.slice(0, at) + other + TEXT.slice(at + length)),
    );
    await fc.assert(
      fc.property(hostile, (text) => {
        const parsed = parseTranscript(text);
        // biome-ignore lint/suspicious/noControlCharactersInRegex: there must be none
        if (!parsed.ok) expect(parsed.error).to.match(/^line \d+: [^\u0000-\u001f\u007f-\u009f\u202e]+$/);
      }),
      { numRuns: 500 },
    );
  });
});

describe("the manual on transcripts", () => {
  const guide = readFileSync(inManual("write-a-transcript"), "utf8");
  // The page's repaired protocol is a copy of Tendermint.
  const example = (/^```txt\n(.*?)^```/ms.exec(guide)?.[1] ?? "").replace("./mine.ts", "tendermint");

  it("shows a valid transcript whose verdict matches a real run", () => {
    const parsed = parseTranscript(example.trim());
    if (!parsed.ok) expect.fail(parsed.error);
    expect(differenceFrom(parsed.transcript, tracedRun(parsed.transcript.plan, simulate))).to.equal(null);
  });

  it("lists only actions that are valid in a transcript", () => {
    const section = /^## Lines of a script\n(.*?)^## /ms.exec(guide)?.[1] ?? "";
    const firstCells = section.match(/^\| `[^|]+/gm) ?? [];
    const lines = firstCells.flatMap((cell) => cell.match(/`[^`]+`/g) ?? []).map((quoted) => quoted.slice(1, -1));
    expect(lines).to.include.members(["wipe 2", "grow --f 2", "end of faults", "; clients are idle"]);

    for (const line of lines) {
      const whole = line.startsWith(";") ? `end of faults${line}` : line;
      const isLast = whole.startsWith("end of faults");
      const script = isLast ? `5 ms  ${whole}` : `5 ms  ${whole}\n9000 ms  end of faults`;
      const parsed = parseTranscript(`protocol: tendermint\nliars: 1 silent\nscript:\n${script}`);
      if (!parsed.ok) expect.fail(`${line}: ${parsed.error}`);
      const { actions, heal } = parsed.transcript.plan;
      expect(isLast ? heal.at : actions[0]?.at, line).to.equal(5);
    }
  });
});
