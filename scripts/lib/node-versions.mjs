// @ts-check
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import path from "node:path";
import { run } from "./child.mjs";
import { inRoot } from "./paths.mjs";
import { mayInstall } from "./tools.mjs";

/** The oldest version of Node.js that runs bft, and newer ones. The tests start a cluster with them. */
const versions = ["20.19.0", "22.24.0", "24.24.0", "26.15.0"];

/** These npm packages contain Node.js. For other systems, some of the versions are missing. */
const packageName = `node-linux-${process.arch}`;

const nodes = versions.map((version) => ({ version, program: inRoot("build", "node", version, "node") }));

/**
 * .ci/run uses this program for the long tests.
 * @public
 */
export const newestNode = nodes.at(-1)?.program;

/**
 * Downloads the versions that are missing. A test calls this.
 * @public
 * @returns {Promise<typeof nodes | null>} null if it failed
 */
export async function otherNodes() {
  const missing = nodes.filter(({ program }) => !existsSync(program));
  if (missing.length === 0) return nodes;
  if (process.platform !== "linux" || !mayInstall()) return null;
  mkdirSync(inRoot("build", "node"), { recursive: true });
  const folder = mkdtempSync(inRoot("build", "node", "new-"));
  try {
    const names = missing.map(({ version }) => `${packageName}@${version}`);
    // `npm install` would also write hundreds of header files.
    const packed = await run("npm", ["pack", "--silent", "--pack-destination", folder, ...names], { capture: true });
    if (packed.code !== 0) return null;
    const unpacked = await Promise.all(
      missing.map(async ({ version, program }) => {
        const file = path.join(folder, `${packageName}-${version}.tgz`);
        const to = path.join(folder, version);
        mkdirSync(to);
        const args = ["-xzf", file, "-C", to, "--strip-components=2", "package/bin/node"];
        const { code } = await run("tar", args, { capture: true });
        if (code === 0) renameSync(to, path.dirname(program));
        return code === 0;
      }),
    );
    return unpacked.every(Boolean) ? nodes : null;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
