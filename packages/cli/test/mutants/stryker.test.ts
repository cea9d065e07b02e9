import { recipesFor } from "@bft/testing/mutants/changes/recipes";
import { type MutationReport, UNTESTED } from "@bft/testing/mutants/report";
import { expect } from "chai";
import { strykerReportOf } from "../../src/mutants/stryker.ts";

describe("the report in Stryker's format", () => {
  it("has a replacement only if that gives the copy", () => {
    const source = "replica.remember({ view: 0 }); replica.tell(vote);";
    const { recipes } = recipesFor(source, { isTypeScript: false, hasStakes: false });
    const mutants = recipes.map(({ mutant }) => ({ ...mutant, ...UNTESTED }));
    const report = strykerReportOf({ protocol: "mine", source, mutants, test: { release: "" } } as MutationReport);
    expect(report).to.nested.include({
      "files.mine.mutants[0].mutatorName": "memory",
      "files.mine.mutants[1].replacement": "undefined",
    });
    expect(report).not.to.have.nested.property("files.mine.mutants[0].replacement");
  });
});
