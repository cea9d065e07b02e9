import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { keptTranscript, parseTranscript, replayOf, simulate, type Transcript, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { moduleOf } from "../../../../bench/search/cases.ts";
import type { Flight } from "../../src/world/world.ts";

const JOINING = "power(replica.heard({ height, round: other.round })) > faults";

function tendermint(name: string, replace: string): string {
  const module = moduleOf({ name, protocol: "tendermint", about: "", what: "", find: JOINING, replace });
  addProtocol(name, module as CustomProtocol);
  return name;
}

const EAGER = tendermint("./loops-eager.js", "true");
const CORRECT = tendermint("./loops-correct.js", JOINING);

const START = `liars: 3 silent
script:
  0 ms  client 0 submits "set x a"
  1 ms  liar 3 tells 0: prevote {height: 1, round: 1, digest: null}
  1 ms  end of faults; clients are idle
`;
const LOOP = `repeat for k = 0, 1, 2, ...:
  when 0 sends prevote in round 1+k, liar 3 tells 0, 1, 2: prevote {height: 1, round: 2+k, digest: null}`;

function read(protocol: string, text: string): Transcript {
  const parsed = parseTranscript(`protocol: ${protocol}\n${text}`);
  return parsed.ok ? parsed.transcript : expect.fail(parsed.error);
}

function errorOf(text: string): string {
  const parsed = parseTranscript(`protocol: ${CORRECT}\n${text}`);
  return parsed.ok ? expect.fail("it was read") : parsed.error;
}

describe("a transcript with a loop", () => {
  it("fails with the mistake, also as a finding, and passes with its repair", () => {
    const { plan } = read(EAGER, START + LOOP);
    const violation = simulate(plan).violation ?? expect.fail("it holds");
    expect(violation.witness).to.include({ kind: "loop", views: 4 });
    const kept = writeTranscript(keptTranscript("a loop", plan, violation)).replace(/^protocol: .*\n/m, "");
    expect(kept.split("\n")).to.have.length.below(25);
    expect(replayOf(read(EAGER, kept)).report.violation?.witness?.kind).to.equal("loop");
    expect(replayOf(read(CORRECT, kept)).report.violation).to.equal(null);
  });

  it("is stale if none of its moves is carried out", () => {
    const { misfit } = replayOf(read(CORRECT, START + LOOP.replace("sends prevote", "sends ballot")));
    expect(misfit?.reason).to.equal("this moment never comes");
  });

  it("is stale if a lie of its loop lacks a field", () => {
    const { misfit } = replayOf(read(EAGER, START + LOOP.replace("round: 2+k", "rond: 2+k")));
    expect(misfit?.reason).to.include("prevote.round");
  });

  it("reads k, k+2 and a curly apostrophe, and refuses a loop that starts later or ends", () => {
    const moves = (view: string, round: string, mark: string) =>
      read(
        CORRECT,
        `${START}repeat:\njust before 0${mark}s timer propose fires in round ${view}, liar 3 tells 0: prevote {round: ${round}, digest: <digest of set k v>}`,
      ).plan.heal.moves;
    expect(moves("k", "3k+2", "’")).to.deep.equal(moves("0+k", "2+3k", "'"));
    expect(JSON.stringify(moves("k", "k", "'"))).to.include("set k v");
    for (const turns of ["50, 51, 52, ...", "0, 1, 2"])
      expect(errorOf(START + LOOP.replace("0, 1, 2, ...", turns))).to.include("a loop starts with k = 0 and never ends");
  });

  it("refuses faults that end before 0 ms", () => {
    expect(errorOf(START.replace("1 ms  end", "-3 ms  end"))).to.include("the faults cannot end before 0 ms");
  });

  it("is written as it was read", () => {
    const moves = `
once:
  when 0 enters view 1, liar 3 tells 1: prevote {height: 1, round: 1, digest: <digest of set x a>}
  just after 1's timer propose fires in view 1, liar 3 tells 1, 2: prevote {height: 1, round: 1, digest: null}

repeat for k = 0, 1, 2, ...:
  every proposal of view 2+4k from 0, 1 to 2 takes 50 ms
  just before 2's timer prevote fires in view 3+k, liar 3 tells 2: prevote {height: 1, round: 3+k, digest: null}
`;
    expect(writeTranscript(read(CORRECT, START + moves))).to.include(moves);
  });

  it("lets the later messages of a link wait behind a slow one", () => {
    const { plan } = read(CORRECT, "script:\n  0 ms  end of faults\nonce:\n  every proposal of round 0 from 1 to 0 takes 50 ms");
    const flights: Flight[] = [];
    simulate(plan, null, [], { onFlight: (flight) => flights.push(flight) });
    const delaysTo = (id: number) =>
      flights
        .filter(({ from, to, signed }) => signed.kind === "own" && from.id === 1 && to.id === id)
        .slice(0, 2)
        .map(({ sentAt, fate }) => Math.round(Number(fate) - sentAt));
    expect([...delaysTo(0), ...delaysTo(2)]).to.deep.equal([50, 50, 1, 1]);
  });

  for (const [what, moves, says] of [
    ["k outside of the loop", LOOP.replace(/^repeat.*/, "once:"), /^line 8: only a line below "repeat for k/],
    ["a replica that doesn't exist", LOOP.replace("when 0", "when 9"), /^line 8: .*replica 9 does not exist/],
    ["a line that is no move", "repeat:\n  kill 2", /^line 8: this line must look like 'when 0 enters view/],
  ] as const)
    it(`is refused with ${what}`, () => expect(errorOf(START + moves)).to.match(says));
});

describe("the deadline of a transcript", () => {
  const SETTINGS = `purpose: slow
seed: 1
service: kv
f: 1
replicas: 4
clients: 2
liars: 1 silent
twins: none
lying clients: none
checkpoint interval: 32
pipeline depth: 1
batch operations: 1
client window: 16
view change timeout: 3000000 ms
status interval: 1000 ms
client retry: 5000 ms
reads: ordered
compact log: no
digests per step: 1
clock rates: 1 1 1 1
delay from: 1 ms
delay to: 1 ms
late: 0
late to: 5000 ms
drop: 1
duplicate: 0
reorder: no
script:
  0 ms  client 0 submits "set x a"
  1 ms  end of faults; 0, 2, 3 must finish within 240000 ms; clients are idle
expect: liveness violated
`;
  const checkerOf = (text: string) => replayOf(read(CORRECT, text)).report.violation?.checker ?? null;

  it("is dropped if an earlier release has written it", () => {
    expect(checkerOf(`${SETTINGS}course: 1/4/ed3bceb5 end`)).to.equal(null);
  });

  it("is dropped if release 0.8.0 has shrunk the faults until they ended before 0 ms", () => {
    const shrunk = SETTINGS.replace("1 ms  end", "-3 ms  end").replace("240000", "784");
    expect(checkerOf(`${shrunk}course: 1/4/ed3bceb5 end`)).to.equal(null);
  });

  it("is kept if the file has no course, lacks a setting, or has a shorter one", () => {
    const found = `${SETTINGS}course: 1/4/ed3bceb5 end`;
    const written = [SETTINGS, found.replace("twins: none\n", ""), found.replace("240000", "200000")];
    expect(written.map(checkerOf)).to.deep.equal(["liveness", "liveness", "liveness"]);
  });

  it("is required for a protocol that is a machine", () => {
    expect(() => simulate(read("pbft", "script:\n  0 ms  end of faults").plan)).to.throw(RangeError, /needs a deadline/);
  });
});
