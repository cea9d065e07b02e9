import { PROTOCOL_NAMES } from "@bft/core/protocols";
import { behavioursOf, CLIENT_BEHAVIOURS } from "@bft/lies";
import { expect } from "chai";
import { clientBehaviourNamed } from "../../src/faults/behaviours.ts";
import { behaviourNamed } from "../../src/faults/simulated-lies.ts";

describe("the search for a lie", () => {
  it("finds every lie by name", () => {
    for (const protocol of PROTOCOL_NAMES)
      for (const { name } of behavioursOf(protocol)) expect(behaviourNamed(protocol, name).name).to.equal(name);
    for (const { name } of CLIENT_BEHAVIOURS) expect(clientBehaviourNamed(name).name).to.equal(name);
  });

  const refusals: readonly [title: string, ask: () => unknown, says: string][] = [
    [
      "a misspelt name",
      () => behaviourNamed("pbft", "equivocte"),
      'there is no lie "equivocte" for PBFT; did you mean equivocate; to see all lies: bft byzantine --list',
    ],
    [
      "an unknown name",
      () => behaviourNamed("pbft", "politician"),
      'there is no lie "politician" for PBFT; to see all lies: bft byzantine --list',
    ],
    [
      "a client's lie for a replica",
      () => behaviourNamed("pbft", "same-timestamp"),
      "same-timestamp is a lie for clients; use: bft byzantine client same-timestamp",
    ],
    [
      "a replica's lie for a client",
      () => clientBehaviourNamed("equivocate"),
      "equivocate is a lie for replicas; use: bft byzantine 0 equivocate",
    ],
    [
      "a misspelt client's lie",
      () => clientBehaviourNamed("same-timestmp"),
      'there is no lie "same-timestmp" for clients; did you mean same-timestamp; to see all lies: bft byzantine --list',
    ],
  ];
  for (const [title, ask, says] of refusals) {
    it(`rejects ${title}`, () => expect(ask).to.throw(says).with.property("exitCode", 2));
  }
});
