import { readFileSync } from "node:fs";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { type Finding, viewSearchFor } from "@bft/search";
import { expect } from "chai";
import { matrix, SEED, scaled } from "../../../test/support/profile.ts";
import { inProject } from "../../../test/support/project.ts";
import { PLANTED, withUncheckedField } from "./unchecked-field.ts";

const ICC = inProject("test/fixtures/protocols/icc.js");
const TEMPLATES = ["pbft", "tendermint", "hotstuff", "simplex", "minimmit", "two-paths", "bullshark", "mysticeti"];
const VIEWS_MAX = scaled(5_000, 50_000);

const IN_CI = ["icc block.parent", "tendermint precommit.digest", "minimmit decided.headers.view", "bullshark ack.round"];

const PLACES_BLOCK = "the liars of a DAG keep a block's round, by which the runtime places the block";

/** The fields whose crash the search can't reach, with the reasons. */
const OUT_OF_REACH: Readonly<Record<string, string>> = {
  "pbft view-change.stable": "the guided search takes no checkpoints, so the field is always null",
  "icc block.rank": "another rank needs the signature of another replica",
  "icc block.id": "in a declared chain, bft refuses a false id before the rules see it",
  "bullshark header.round": PLACES_BLOCK,
  "bullshark vertex.round": PLACES_BLOCK,
  "mysticeti block.round": PLACES_BLOCK,
};

async function loaded(name: string): Promise<CustomProtocol> {
  return (await import(name === "icc" ? ICC : inProject(`packages/core/src/protocols/one-file/${name}.ts`))).default;
}

function searched(name: string, module: CustomProtocol, views: number, options = {}) {
  const protocol = `./fields-${name.replaceAll(" ", "-")}.js`;
  addProtocol(protocol, module);
  const search = viewSearchFor({ protocol, f: 1, without: ["liveness"] }, { seed: SEED, ...options });
  let found: Finding | null = null;
  while (found === null && search.views < views) found = search.next();
  return { violation: found?.violation, fields: search.counts.fields ?? [], unconfirmed: search.unconfirmed };
}

async function cellsOf(name: string) {
  const module = await loaded(name);
  return searched(name, module, 0).fields.map(({ kind, field }) => ({ title: `${name} ${kind}.${field}`, module, kind, field }));
}

const cells = (await Promise.all(["icc", ...TEMPLATES].map(cellsOf))).flat();

describe("an unchecked field is found", () => {
  const reachable = cells.filter(({ title }) => !(title in OUT_OF_REACH));
  for (const { title, module, kind, field } of matrix(reachable, (cell) => IN_CI.includes(cell.title)))
    it(title, () => {
      expect(searched(title, withUncheckedField(module, kind, field), VIEWS_MAX).violation?.what).to.include(PLANTED);
    });

  it("lists only fields that exist", () => {
    expect(cells.map(({ title }) => title)).to.include.members([...IN_CI, ...Object.keys(OUT_OF_REACH)]);
  });

  it("plants no crash that true messages cause", async () => {
    const planted = withUncheckedField(await loaded("tendermint"), "prevote", "round");
    expect(searched("without liars", planted, 200, { liars: 0 })).to.eql({ violation: undefined, fields: [], unconfirmed: 0 });
  });
});

describe("a chain whose blocks carry their maker's signature", () => {
  it("forks if a block's parent need not be the block of its certificate", async () => {
    const source = readFileSync(ICC, "utf8").replace(" && notarization.id === parent", "");
    const { default: flawed } = await import(`data:text/javascript,${encodeURIComponent(source)}`);
    expect(searched("any parent", flawed, VIEWS_MAX).violation?.checker).to.be.oneOf(["agreement", "answered"]);
  });

  it("gets no finding if it compares the two", async () => {
    const { violation, unconfirmed } = searched("right parent", await loaded("icc"), scaled(300, 20_000));
    expect([violation, unconfirmed]).to.eql([undefined, 0]);
  });
});

describe("the counts of lies about fields", () => {
  const untried = { tendermint: [], mysticeti: ["block.round"] };
  for (const [name, expected] of Object.entries(untried))
    it(`leave ${expected.join() || "no field"} of ${name} untried`, async () => {
      const { fields } = searched(`counted ${name}`, await loaded(name), scaled(600, 20_000));
      expect(fields).to.have.length.above(expected.length);
      expect(fields.flatMap(({ kind, field, received }) => (received === 0 ? `${kind}.${field}` : []))).to.eql(expected);
    });
});
