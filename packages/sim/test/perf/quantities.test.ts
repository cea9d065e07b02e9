import { accept } from "@bft/basics/parsed";
import { expect } from "chai";
import { parseExperiment } from "../../src/perf/index.ts";

function read(field: string, load = "rate: 5", table = "") {
  return parseExperiment(`name: x\nreplicas: 4\nload: { ${load} }\n${field}`, () => accept(table));
}

function saidAbout(...args: Parameters<typeof read>): string {
  const parsed = read(...args);
  return parsed.ok ? parsed.notes.join("\n") : `refused: ${parsed.problems.map(({ message }) => message).join("\n")}`;
}

describe("A number in an experiment", () => {
  it("gets a note on how it is read, or is refused if it might have a separator of thousands", () => {
    const parsed = read("loss: 0.5\njitter: 1");
    expect(parsed.ok && parsed.experiment.common).to.include({ loss: 0.5, jitter: 1 });
    expect(saidAbout("loss: 0.07")).to.equal('"loss: 0.07" is read as 7%; for 0.07 percent, write 0.07%');
    expect(saidAbout("jitter: 1")).to.equal('"jitter: 1" is read as 100%; for 1 percent, write 1%');
    expect(saidAbout("", "rate: 5, reads: 1")).to.include('"reads: 1" is read as 100%');
    expect(saidAbout("", "rate: 5, payload: 2 KB")).to.include("is read as 2000 bytes; for units of 1024 bytes, write 2 KiB");
    expect(saidAbout("", "rate: 5, payload: 2 kb")).to.include("is read as 2000 bytes, not as kilobits");
    expect(saidAbout("", "rate: 5, payload: 1.500 kB")).to.match(/^refused: .* as 1.5, not as 1500/);
    expect(saidAbout("", "rate: [1,500]")).to.include('refused: "1,500" would be read as two numbers');
    expect(saidAbout("timeout: 5m")).to.include("is read as minutes; for milliseconds, write 5 ms");
    expect(saidAbout("cores: 2")).to.include("is read as 2 each");
    expect(saidAbout("faults: { a: link 0 1 --drop 1 @1s }")).to.include("drops all messages");
    expect(saidAbout("latencies: t.csv", "rate: 5", ";a;b\na;1;1,200\nb;1,200;1")).to.match(/^refused: t.csv: "1,200"/);
    expect(saidAbout("latencies: t.csv", "rate: 5", ";a;b\na;0,5;1,200\nb;1,200;1")).to.equal(
      't.csv: "1,200" is read as 1.2, not as 1200',
    );
  });

  it("keeps its meaning in the results of an earlier release", () => {
    const parsed = parseExperiment("name: x\nreplicas: 4\nload: { rate: 5, payload: 1.500 }", () => accept(""), true);
    expect(parsed.ok && parsed.experiment.operations.payloadBytes).to.equal(1.5);
  });

  it("gets no note if it has only one meaning", () => {
    const fields = "loss: 1%\njitter: 0\ncores: 2 shared\nduration: 1 m\ndelay: 0.250 ms";
    expect(saidAbout(fields, "rate: [1, 500], payload: 1.5 KiB")).to.equal("");
  });

  it("is refused if it can't work", () => {
    expect(saidAbout("loss: 1")).to.equal('refused: "1" is read as 100%, which lets no packet through; for 1 percent, write 1%');
    expect(saidAbout("", "rate: 5, payload: 1.500")).to.equal(
      'refused: "1.500" would be read as 1.5, not as 1500; leave out the separator, or write more or fewer than three decimals',
    );
    expect(saidAbout("", "rate: 5, payload: 2.000 B")).to.include('refused: "2.000 B" would be read as 2, not as 2000');
    expect(saidAbout("faults: { a: link 0 1 --delay 1.500ms @1s }")).to.match(/^refused: .*ambiguous; write 1500ms or 2ms/);
    expect(saidAbout("loss: 100%")).to.equal('refused: "100%" lets no packet through');
    expect(saidAbout("loss: 5")).to.equal('refused: "5" is read as 500%; for 5 percent, add %');
    expect(saidAbout("bandwidth: 0 Mbit/s")).to.match(/^refused: .* lets nothing through/);
    expect(saidAbout("", "rate: 5, payload: 64 KiB")).to.match(/^refused: .* the maximum is 60 kB$/);
  });

  it("in a table is not split at its decimal comma", () => {
    const quoted = read("latencies: t.csv", "rate: 5", ',a,b\na,"0,5","12,5"\nb,"12,5","0,5"');
    expect(quoted.ok && quoted.experiment.latencies.roundTripMs[0]).to.deep.equal([0.5, 12.5]);
    expect(saidAbout("latencies: t.csv", "rate: 5", ",a,b\na,0,5,12,5\nb,12,5,0,5")).to.match(/^refused: .* more numbers than/);
  });
});
