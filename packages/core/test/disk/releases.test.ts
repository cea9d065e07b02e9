import {
  NEEDED_RELEASE,
  NewerError,
  NOTHING_SAVED,
  RecoveryError,
  replicaId,
  replicaPrincipal,
  SERVICES,
  type Service,
  understands,
} from "@bft/core";
import { BUILT_IN_NAMES, protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import { encodeWire } from "../../src/base/wire/cbor.ts";
import { decide, type Found, type Superblock } from "../../src/runtime/start-up/superblock.ts";
import { portsOf } from "../support/keys.ts";
import { SETTINGS } from "../support/settings.ts";

describe("the release that a replica's files need", () => {
  const unmarked: Superblock = { key: "A", logs: [{ cluster: "c", name: "log-c-1", lost: false }], heard: [] };
  const found = (record: Superblock | null, log: "knows-votes" | "damaged" = "knows-votes"): Found => ({
    isSpread: false,
    cluster: { id: "c", earlier: [], key: "A" },
    keys: ["A"],
    record,
    logs: ["log-c-1"],
    read: () => log,
  });

  for (const [what, start] of Object.entries({
    "an earlier release has written": found(unmarked),
    "need an earlier release": found({ ...unmarked, needs: "0.9.0" }),
    "have a damaged log": found(unmarked, "damaged"),
    "lack the record": found(null),
  }))
    it(`is durable before the replica takes part with files that ${what}`, () => {
      const { role, changes } = decide(start);
      const at = changes.findLastIndex(({ kind }) => kind === "write-record");
      expect(role).to.equal("member");
      expect(changes[at]).to.have.nested.property("record.needs", NEEDED_RELEASE);
      expect(changes[at + 1]).to.deep.equal({ kind: "sync" });
    });

  it("is written only once", () => {
    expect(decide(found({ ...unmarked, needs: NEEDED_RELEASE })).changes).to.deep.equal([{ kind: "sync" }]);
  });

  it("keeps an earlier release from changing anything, even if it can't read the log", () => {
    const decision = decide(found({ ...unmarked, needs: "7.0.0" }, "damaged"));
    expect(decision).to.deep.equal({ role: "newer", needs: "7.0.0", changes: [] });
  });

  it("is compared by its numbers, and counts as later if it has another form", () => {
    const releases = ["0.9.0", NEEDED_RELEASE, "0.1000.0", "10.0.0", "next"];
    expect(releases.map(understands)).to.deep.equal([true, true, false, false, false]);
  });
});

describe("an intact record in a replica's log", () => {
  for (const name of BUILT_IN_NAMES) {
    const start = (record: Uint8Array) => () => {
      const config = { ...SETTINGS, self: replicaId(0), replicas: 6, faults: 1, clients: 1 };
      const saved = { ...NOTHING_SAVED, records: [record] };
      protocolNamed(name).replica(config, portsOf(replicaPrincipal(config.self)), SERVICES.get("kv") as Service, saved);
    };

    it(`comes from a later release if its kind is unknown, whatever its fields are (${name})`, () => {
      for (const record of [[23], [200, [[[[[[[[["deeper than today's records"]]]]]]]]]]])
        expect(start(encodeWire(record))).to.throw(NewerError);
    });

    it(`is damaged if it names no kind (${name})`, () => {
      expect(start(Uint8Array.of(1))).to.throw(RecoveryError);
    });
  }
});
