import { readdirSync, readFileSync } from "node:fs";
import { ALL_PROTOCOL_NAMES, protocolNamed } from "@bft/core/protocols";
import { type CloseReason, isRefusal } from "@bft/net";
import { expect } from "chai";
import { inProject } from "../../../../test/support/project.ts";
import { NET_REASONS, reasonText, wordsOfReason } from "../../src/explain/reasons.ts";

describe("the explanation for a refused message", () => {
  const tables = [...ALL_PROTOCOL_NAMES.map((name) => protocolNamed(name).explanations.reasons), NET_REASONS];

  it("is a short clause, not a code such as signature-invalid", () => {
    for (const [reason, { words }] of tables.flatMap((table) => Object.entries(table))) {
      expect(words, reason).to.match(/^[a-z].*[^.\s]$/);
      expect(words.length, reason).to.be.within(10, 130);
      expect(words, `${reason} is not its own explanation`).not.to.contain(reason.includes("-") ? reason : "\u0000");
    }
  });

  it("cites sections of the paper by number", () => {
    for (const { section } of tables.flatMap((table) => Object.values(table)))
      if (section !== null) expect(section).to.match(/^(TOCS '02 )?§\d(\.\d)*$/);
  });

  it("cites no paper for messages that never reached the protocol", () => {
    for (const protocol of ALL_PROTOCOL_NAMES)
      for (const reason of Object.keys(NET_REASONS))
        expect(wordsOfReason(protocol, reason).section, `${reason} in ${protocol}`).to.equal(null);
  });

  it("exists for every refusal reason in the network package", () => {
    const folder = inProject("packages", "net", "src");
    const source = readdirSync(folder)
      .filter((name) => name.endsWith(".ts"))
      .map((name) => readFileSync(`${folder}/${name}`, "utf8"))
      .join("\n");
    const given = [...source.matchAll(/(?:[rR]efused?|drop|close|counted)\((?:[^()"]|\([^()]*\))*"([a-z]+-[a-z-]+)"/g)].map(
      ([, reason]) => reason ?? "",
    );
    expect(given, "the source code still has this form").to.include.members([
      "client-rate",
      "link-queue-full",
      "client-not-connected",
    ]);
    const counted = given.filter((reason) => isRefusal(reason as CloseReason));
    expect(counted.filter((reason) => !Object.hasOwn(NET_REASONS, reason))).to.deep.equal([]);
  });

  it("says how often the reason is normal", () => {
    expect(reasonText("pbft", "duplicate")).to.match(/^refused because .+\. This is always normal/);
    expect(reasonText("raft", "old-term")).to.match(/\(§5\.1\)\. This is normal now and then/);
    expect(reasonText("pbft", "client-rate")).to.match(/If the count keeps growing/);
    expect(reasonText("pbft", "signature-invalid")).to.match(/This is never normal/);
    for (const name of ["old-term", "constructor", ""]) expect(reasonText("pbft", name), name).to.equal(null);
  });

  it("is just the reason's name if that reason has no description", () => {
    expect(wordsOfReason("raft", "old-term").section).to.equal("§5.1");
    expect(wordsOfReason("pbft", "signature-invalid").kind).to.equal("fault");
    expect(wordsOfReason("pbft", "old-term")).to.deep.equal({ kind: "bound", words: "old-term", section: null });
    for (const name of ["constructor", "__proto__", "toString"]) expect(wordsOfReason("pbft", name).words).to.equal(name);
  });
});
