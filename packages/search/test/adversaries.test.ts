import { FLAWED } from "@bft/core/flaws";
import { addProtocol } from "@bft/core/protocols";
import { expect } from "chai";
import minimmit from "../../core/src/protocols/one-file/minimmit.ts";
import { GuidedSearch } from "../src/driver/guided.ts";
import { allowedBy } from "../src/driver/options.ts";
import { ADVERSARIES } from "../src/targets/plain/adversaries/table.ts";
import { PlainTarget } from "../src/targets/plain/target.ts";
import { withUncheckedField } from "./unchecked-field.ts";

const VIEWS_MAX = 2_000;

/**
 * Lets the adversary `name` search the protocol, and returns the checker that fails. An adversary that begins in states
 * from the archive needs `helpers` that put some there. Only a finding on whose way `name` has played counts.
 */
function foundBy(name: string, module, helpers: readonly string[] = []): string | undefined {
  const pins = { protocol: `./for-${name}.js`, f: 1 };
  addProtocol(pins.protocol, module);
  const factories = ADVERSARIES.map((create) => (arena) => {
    const adversary = create(arena);
    const mayPlay = adversary === null || [name, ...helpers].includes(adversary.name);
    return mayPlay ? adversary : { ...adversary, shares: {}, claims: undefined };
  });
  // With `leads`, each finding has its route.
  const options = { seed: 1, leads: [] };
  const search = new GuidedSearch(options, (tuning) => new PlainTarget(pins, allowedBy(pins, options), tuning, factories));
  while (search.views < VIEWS_MAX) {
    const found = search.next();
    if (found?.route.moves.some(({ adversary }) => adversary === name)) return found.violation.checker;
  }
  return undefined;
}

describe("an adversary of one-file protocols", () => {
  it("small steps find the fork of dBFT, which has no commit phase", () => {
    expect(foundBy("smallSteps", FLAWED["dbft"](false))).to.be.oneOf(["agreement", "finality"]);
  });

  it("swings find that fork too", () => {
    expect(foundBy("swings", FLAWED["dbft"](false))).to.be.oneOf(["agreement", "finality"]);
  });

  it("overturn completes that fork from a decision", () => {
    expect(foundBy("overturn", FLAWED["dbft"](false), ["smallSteps"])).to.be.oneOf(["agreement", "finality"]);
  });

  it("recovery finds the dead end of a lock that is never released", () => {
    expect(foundBy("recovery", FLAWED["dbft-lock"](false), ["smallSteps"])).to.equal("liveness");
  });

  it("the game stalls four replicas of dBFT in a timely network", () => {
    expect(foundBy("game", FLAWED["dbft-four"](false))).to.equal("liveness");
  });

  it("false fields reach a field deep inside a message", () => {
    expect(foundBy("falseFields", withUncheckedField(minimmit, "decided", "headers.view"), ["smallSteps"])).to.equal("broke");
  });
});
