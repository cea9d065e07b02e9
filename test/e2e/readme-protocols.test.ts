import { expect } from "chai";
import { Lab } from "../support/lab.ts";
import { matrix } from "../support/profile.ts";
import { filmedCommands } from "../support/readme.ts";

const [, ...first] = filmedCommands();

describe("the first block of README.md with the other protocols that tolerate lies", () => {
  // With these stakes, replicas 0 and 1 each hold exactly f.
  const staked = ["tendermint", "bullshark", "mysticeti"].flatMap((name) => [[name], [name, "--stakes", "3,3,2,2"]]);
  for (const flags of matrix([["hotstuff"], ...staked], (_, index) => [0, 2, 3, 6].includes(index)))
    it(`has an answer to each request (${flags.join(" ")})`, async () => {
      const lab = await Lab.open();
      try {
        await lab.ok("up", "--detach", "--protocol", ...flags);
        for (const { words } of first) await lab.ok(...words, ...(words[0] === "submit" ? ["--timeout", "60s"] : []));
        expect(await lab.value("get x")).to.equal("3");
      } finally {
        await lab.close();
      }
    });
});
