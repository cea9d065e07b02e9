import { simulate } from "@bft/sim";
import { HangError, LimitError, ProgramError, worldOf } from "@bft/sim/program";
import { expect } from "chai";
import { scripted, sending, timer } from "../../sim/test/program/scripted.ts";
import { idOf } from "../src/folder/ids.ts";
import { identified } from "../src/simulated/finding.ts";

function findingOf(...program: Parameters<typeof scripted>) {
  const plan = worldOf(scripted(...program).core.name, 1, { withinMs: 5_000 });
  return identified({ plan, violation: simulate(plan).violation ?? expect.fail("no violation") });
}

function throwing(error: Error): never {
  throw error;
}

describe("the id and the title of a program's finding", () => {
  const failures: Record<string, (data: string) => readonly object[]> = {
    hang: (data) => throwing(new HangError(`did not answer {"data":"${data}"}; either the engine hangs, or not: a loop`)),
    silence: (data) => throwing(new LimitError(`did not answer {"data":"${data}"} within 5 s`)),
    "second line": (data) => throwing(new ProgramError(`printed a line that nobody asked for: ${data}; print less`)),
    "wrong action": (data) => [{ do: "send", to: 99, body: { data } }],
    "long wrong action": (data) => [{ do: "timer", data: data.repeat(50) }],
  };
  const crashOf = (name: string, data: string) =>
    findingOf(`${name} ${data}`, ({ type }) => (type === "request" ? (failures[name]?.(data) ?? []) : []));

  for (const name of Object.keys(failures))
    it(`have no bytes of a message after a ${name}`, () => {
      const [one, other] = [crashOf(name, "Qw=="), crashOf(name, "Zg==")];
      expect(one.id).to.equal(other.id);
      expect(one.title).not.to.match(/Qw|\{/);
    });

  it("keep the id of release 0.9.0 as a former one", () => {
    const symptom = 'was ended by bft, because it did not answer {"data":"Qw=="} within N s';
    expect(crashOf("silence", "Qw==").formerIds).to.include(idOf({ checker: "broke", symptom, needs: [] }));
  });

  it("name the message that stuck replicas repeat, and not a single fetch", () => {
    const { title, symptom } = findingOf("fetches once", ({ type, name }) => {
      if (type === "init") return [timer(300), timer(400, "fetch")];
      if (name === "fetch") return [sending("fetch", 1)];
      return type === "timer" ? [sending("timeout", 1), timer(1_000)] : [];
    });
    expect(title).to.equal("replicas are stuck after timeout");
    expect(symptom).to.equal("replicas wait in one view, the slowest after fetch");
  });
});
