import { globSync, readFileSync } from "node:fs";
import { NEEDED_RELEASE, SERVICES } from "@bft/core";
import { expect } from "chai";
import { recordCodec as multipaxos } from "../../packages/core/src/protocols/multipaxos/messages.ts";
import { recordCodec as pbft } from "../../packages/core/src/protocols/pbft/messages.ts";
import { recordCodec as raft } from "../../packages/core/src/protocols/raft/messages.ts";
import { recordCodec as classic } from "../../packages/core/src/runtime/classic/machine/wire.ts";
import { recordCodec as firstRuntime } from "../../packages/core/src/runtime/earlier-releases/first-runtime.ts";
import { recordCodec as oneFile } from "../../packages/core/src/runtime/one-file/replica/messages.ts";
import { inProject } from "../support/project.ts";

/**
 * What a replica's files can hold, by the release that has added it. Never change the row of a finished release.
 * Put a new kind of record or operation into the row of the next release, and set `NEEDED_RELEASE` to that release.
 * Do the same by hand if a record or an operation gets a new field, because this test sees only the kinds.
 */
const ADDED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "0.13.0": {
    "records of pbft":
      "accepted prepared executed stable view-change new-view leaves installed amnesia prepares-forgotten decided trusted-again batch",
    "records of multipaxos": "ballot accepted executed learned leaves installed amnesia trusted-again",
    "records of raft": "term entry committed leaves installed snapshot amnesia trusted-again",
    "records of classic": "begun",
    "records of first-runtime": "own",
    "records of one-file": "step leaves installed stable amnesia trusted-again block",
    "operations of kv":
      "get set del cas scan incr add sum append length range overwrite put expire deadline prolong purge sweep keys clear empty multi",
    "operations of bank": "open balance transfer total",
    "operations of counter": "get add",
    "operations of bft": "code once succeed",
  },
  "0.14.0": { "records of one-file": "appending-step", "operations of kv": "watch-keys" },
  // record.json names the release that it needs.
  "0.15.0": {},
};

const CODECS = { pbft, multipaxos, raft, classic, "first-runtime": firstRuntime, "one-file": oneFile };

function matchesInCore(pattern: RegExp): readonly string[] {
  const sources = globSync(inProject("packages", "core", "src", "**", "*.ts")).map((file) => readFileSync(file, "utf8"));
  return sources.flatMap((text) => [...text.matchAll(pattern)].map(([match]) => match));
}

function formsOfToday(): readonly string[] {
  const records = Object.entries(CODECS).flatMap(([name, { kinds }]) => kinds.map((kind) => `records of ${name}: ${kind}`));
  const operations = [...SERVICES.values()].flatMap(({ name, usage }) =>
    usage.split(" | ").map((form) => `operations of ${name}: ${form.split(" ")[0]}`),
  );
  // An operation of bft itself begins with a zero byte.
  const own = matchesInCore(/(?<=["`]\\0)[a-z][\w-]*/g).map((word) => `operations of bft: ${word}`);
  return [...records, ...operations, ...own];
}

describe("what replicas store", () => {
  it("has only the kinds of records and operations that a release has declared, and still all of those", () => {
    const rows = Object.values(ADDED).flatMap((row) => Object.entries(row));
    const declared = rows.flatMap(([group, kinds]) => kinds.split(" ").map((kind) => `${group}: ${kind}`));
    expect(formsOfToday().toSorted()).to.deep.equal(declared.toSorted());
  });

  it("is written only by the codecs that this test knows", () => {
    expect(matchesInCore(/\brecordCodec = /g)).to.have.length(Object.keys(CODECS).length);
  });

  it("makes a folder need the latest release that has added a kind", () => {
    expect(NEEDED_RELEASE).to.equal(Object.keys(ADDED).at(-1));
  });

  it("needs no release that doesn't exist yet", () => {
    const { version } = JSON.parse(readFileSync(inProject("package.json"), "utf8")) as { version: string };
    expect(NEEDED_RELEASE.localeCompare(version, "en", { numeric: true })).to.be.at.most(0);
  });
});
