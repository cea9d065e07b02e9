import { chmodSync, chownSync, lstatSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { ClusterError } from "@bft/basics/errors";
import { expect } from "chai";
import { AdminClient } from "../../src/admin/client.ts";
import { ClusterPaths } from "../../src/cluster/paths.ts";
import { openLifeline } from "../../src/control/lifeline.ts";

const uid = process.getuid?.() ?? 0;

describe("a cluster whose folder has a long path", () => {
  const paths = new ClusterPaths(join("/", "long".repeat(30)));
  const temporary = process.env["TMPDIR"];
  let folder: string;
  let sockets: string;

  beforeEach(() => {
    // The usual temporary folder of macOS is too long for sockets in a folder inside it.
    folder = mkdtempSync("/tmp/bft-paths-");
    process.env["TMPDIR"] = folder;
    sockets = join(folder, `bft-${uid}`);
  });
  afterEach(() => {
    if (temporary === undefined) delete process.env["TMPDIR"];
    else process.env["TMPDIR"] = temporary;
    rmSync(folder, { recursive: true });
  });

  it("puts its sockets into a folder that only the user can open", () => {
    const admin = [0, 1].map((id) => paths.adminSocket(id));
    expect(new Set([...admin, paths.lifeline]).size).to.equal(3);
    expect(admin.map(dirname)).to.deep.equal([sockets, sockets]);
    expect(lstatSync(sockets).mode & 0o777).to.equal(0o700);
    expect(paths.adminSocket(0), "the same for every command").to.equal(admin[0]);
  });

  it("finds the same sockets if TMPDIR changes, and uses /tmp if it is too long", () => {
    const made = new ClusterPaths(join(folder, "long".repeat(30)));
    mkdirSync(made.dir);
    const socket = made.adminSocket(0);
    expect(dirname(socket)).to.equal(sockets);
    process.env["TMPDIR"] = join(folder, "other");
    expect(made.adminSocket(0)).to.equal(socket);
    process.env["TMPDIR"] = join(folder, "long".repeat(30));
    expect(dirname(paths.adminSocket(0))).to.equal(`/tmp/bft-${uid}`);
  });

  it("has the same sockets under each of its names", () => {
    const [long, short] = [join(folder, "long".repeat(30)), join(folder, "short")];
    const socketsOf = (dir: string) => [new ClusterPaths(dir).adminSocket(0), new ClusterPaths(dir).lifeline];
    for (const [real, link] of [
      [long, short],
      [`${short}2`, `${long}2`],
    ] as const) {
      mkdirSync(real);
      symlinkSync(real, link);
      expect(socketsOf(link)).to.deep.equal(socketsOf(real));
    }
  });

  const traps: (readonly [title: string, set: () => void])[] = [
    [
      "is open to other users",
      () => {
        mkdirSync(sockets);
        chmodSync(sockets, 0o777);
      },
    ],
    [
      "is a symbolic link",
      () => {
        mkdirSync(join(folder, "elsewhere"), { mode: 0o700 });
        symlinkSync(join(folder, "elsewhere"), sockets);
      },
    ],
    ["is a regular file", () => writeFileSync(sockets, "")],
  ];
  // Only root can give a folder to another user.
  if (uid === 0)
    traps.push([
      "belongs to another user",
      () => {
        mkdirSync(sockets, { mode: 0o700 });
        chownSync(sockets, 65_534, 65_534);
      },
    ]);
  for (const [title, set] of traps) {
    it(`reports an error if the socket folder ${title}`, async () => {
      set();
      const refused = /sockets are not safe in .*bft-\d+.*; put the cluster into a folder whose path has fewer than/;
      expect(() => paths.adminSocket(0)).to.throw(ClusterError, refused);
      for (const use of [openLifeline(paths.dir), AdminClient.connect(paths.dir, 0)])
        expect(await use.then(() => null, String)).to.match(refused);
    });
  }
});
