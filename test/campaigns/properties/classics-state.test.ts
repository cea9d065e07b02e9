import { templateOf } from "@bft/testing/mutants/usual-mistakes";
import { expect } from "chai";
import * as fc from "fast-check";
import { matrix } from "../../support/profile.ts";
import { loaded, verdictOf } from "./classics/bench.ts";
import { HIDING_PLACES, type HidingPlace, hiding, TIMINGS } from "./classics/hiding-places.ts";

const OPTIONS = { replicas: 2, faults: 1, liars: [1], inputs: [1, null] };
const LOST = "a variable that is lost after each step";

function verdictWith(place: HidingPlace, timing: (typeof TIMINGS)[number], matters: boolean): string {
  try {
    return verdictOf(loaded(hiding(place, timing, matters), place.other), OPTIONS, place.isShared ? 1_000 : 20_000);
  } finally {
    Reflect.deleteProperty(Math, "hiddenFlag");
  }
}

const places = Object.entries(HIDING_PLACES);
const timings = await fc.sample(fc.constantFrom(...TIMINGS), places.length);

describe("the law that no search is complete if a classic relies on state outside its memory", () => {
  it("has a protocol that is wrong if its flag is in the memory", () => {
    for (const timing of TIMINGS)
      expect(verdictWith({ set: "my.on = true", get: "my.on" }, timing, true)).to.equal("agreement,validity");
  });

  for (const [index, [name, place]] of places.entries()) {
    const timing = timings[index] ?? "none";
    it(`holds for ${name}, with the timing ${timing}`, () => {
      expect(verdictWith(place, timing, true)).to.match(place.isShared ? /a sample|all runs share|is lost/ : new RegExp(LOST));
      expect(verdictWith(place, "synchronous", false), "without an effect").to.equal(place.isShared ? "a sample" : "complete");
    });
  }

  it("holds for a word as the index of a remembered list, and names that cause", () => {
    const place = { set: "(my.votes ??= []).attack = 1", get: "my.votes?.attack" };
    expect(verdictWith(place, "synchronous", true)).to.contain("a list keeps only its numbered items");
  });

  it("holds for a random number that rarely matters", () => {
    expect(verdictWith({ set: "", get: "Math.random() === 0.5", isShared: true }, "synchronous", true)).to.equal("a sample");
  });
});

const inStart = (code: string) => (text: string) => text.replace("start(replica) {", `$& ${code}`);
const asking = (code: string) => (text: string) => inStart(code)(text.replaceAll("replica.heard(", "ask("));

/** Each of these rewrites any template, and changes nothing that its replicas do. */
const SPELLINGS: Readonly<Record<string, (text: string) => string>> = {
  "a variable for scratch": asking("let last; const ask = (fields) => { last = fields; return replica.heard(last); };"),
  "a cache": asking(
    "const kinds = {}; const ask = (fields) => replica.heard({ ...fields, kind: (kinds[fields.kind] ??= fields.kind) });",
  ),
  "a class": asking("const { ask } = new (class { #of = replica; ask = (fields) => this.#of.heard(fields); })();"),
  "a bound function": asking("const ask = replica.heard.bind(replica);"),
  "each question twice": asking("const ask = (fields) => (replica.heard(fields), replica.heard(fields));"),
  "fields in another order": asking(
    "const ask = (fields) => replica.heard(Object.fromEntries(Object.entries(fields).reverse()));",
  ),
  "a message for each receiver": (text) =>
    inStart(
      "const say = (what, to) => { for (let id = 0; id < replica.replicas; id++) if ((to ?? id) === id) replica.tell(what, id); };",
    )(text.replaceAll("replica.tell(", "say(")),
  "signatures from map": (text) => text.replace("replica.sign(value)", "...[value].map(replica.sign)"),
};

describe("the law that the style of a classic doesn't matter", () => {
  const SUBJECTS = [
    ["dolev-strong", { replicas: 3 }],
    ["short-chain", { replicas: 3 }],
    ["oral-messages", { replicas: 4 }],
    ["king-too-few", { replicas: 4, inputs: [0, 0, 1, 1] }],
    ["bracha", { replicas: 2 }],
    ["no-coin", { replicas: 3, inputs: [0, 0, 1], phases: 2 }],
  ] as const;
  for (const [name, size] of matrix(SUBJECTS, (_, index) => index === 0)) {
    it(`holds for ${name}`, () => {
      const verdict = (text: string) => verdictOf(loaded(text), { ...size, faults: 1, liars: [0] }, 20_000);
      const template = templateOf(name, "ts");
      const expected = verdict(template);
      expect(expected).to.match(/^[a-z,]+$/);
      const spellings = Object.entries(SPELLINGS);
      for (const [spelling, rewrite] of spellings) expect(verdict(rewrite(template)), spelling).to.equal(expected);
    });
  }

  it("holds for assertions, a switch in the environment and a generator function", () => {
    const code =
      "const tools = { *ids() {} }; const ask = (fields) => (assert(!process.env.NO_SUCH, tools), replica.heard(fields));";
    const text = `import assert from "node:assert";\n${asking(code)(templateOf("phase-king", "ts"))}`;
    expect(verdictOf(loaded(text), { replicas: 4, faults: 1, liars: [0], inputs: [0, 0, 1, 1] }, 5_000)).to.equal("complete");
  });
});
