// @ts-check
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { accessSync, constants, existsSync } from "node:fs";
import path from "node:path";
import { say } from "./say.mjs";

/** The first one has no user interface, and needs much less processor time. */
const browsers = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];

const installer = "apt-get";

/** After these timeouts, the tests run without the missing tools. */
const updateMs = 60_000;
const installMs = 180_000;

/** @param {string} name */
function pathOf(name) {
  const folders = (process.env.PATH ?? "").split(path.delimiter).filter((folder) => folder !== "");
  return folders
    .map((folder) => path.join(folder, name))
    .find((file) => {
      try {
        accessSync(file, constants.X_OK);
        return true;
      } catch {
        return false;
      }
    });
}

/** Returns the path of Chromium from the variable CHROMIUM or from the PATH. The tests also call this. */
export function findBrowser() {
  return process.env.CHROMIUM || browsers.map(pathOf).find((file) => file !== undefined);
}

/**
 * @param {string} command
 * @param {...string} args
 */
function succeeds(command, ...args) {
  return spawnSync(command, args, { stdio: "ignore" }).status === 0;
}

/**
 * Debian's packages with the tools that some tests need, and the names of those tests.
 * @type {readonly { name: string, tests: RegExp, isThere: () => boolean }[]}
 */
const packages = [
  { name: "chromium-headless-shell", tests: /e2e\/(?:play|site|trace)\.test/, isThere: () => findBrowser() !== undefined },
  { name: "redis-server", tests: /like-redis\.test/, isThere: () => pathOf("redis-server") !== undefined },
  { name: "python3-redis", tests: /e2e\/gateway\.test/, isThere: () => succeeds("/usr/bin/python3", "-c", "import redis") },
  { name: "docker-compose", tests: /init\/deployment\.test/, isThere: () => pathOf("docker-compose") !== undefined },
  { name: "nftables", tests: /e2e\/hosts/, isThere: () => pathOf("nft") !== undefined },
  { name: "libredis-perl", tests: /e2e\/gateway\.test/, isThere: () => succeeds("/usr/bin/perl", "-MRedis", "-e", "1") },
];

/**
 * @param {readonly string[]} args
 * @param {number} timeoutMs
 * @returns {Promise<boolean>} whether it succeeded
 */
async function aptGet(args, timeoutMs) {
  const env = { ...process.env, DEBIAN_FRONTEND: "noninteractive" };
  const child = spawn(installer, ["-qq", "-o", "DPkg::Lock::Timeout=30", ...args], { env, stdio: "ignore", timeout: timeoutMs });
  const [code] = await once(child, "close").catch(() => [null]);
  return code === 0;
}

/**
 * Installs the tools that these tests need, if it can. A test whose tool is missing is skipped.
 * @param {readonly string[]} tests an empty list stands for all tests
 */
export async function ensureTools(tests) {
  /** @param {RegExp} pattern */
  const areNeeded = (pattern) => tests.length === 0 || tests.some((test) => pattern.test(test));
  const needed = packages.filter((each) => areNeeded(each.tests));
  // Other systems have other installers, and other names for the packages.
  if (process.getuid?.() !== 0 || !existsSync("/etc/debian_version") || pathOf(installer) === undefined) return;
  const missing = needed.filter(({ isThere }) => !isThere()).map(({ name }) => name);
  if (missing.length === 0) return;
  const names = missing.join(" ");
  say(`installing what some tests need (${installer}): ${names} ...`);
  const install = ["install", "-y", "--no-install-recommends", ...missing];
  const succeeded = (await aptGet(["update"], updateMs)) && (await aptGet(install, installMs));
  if (!succeeded) say(`could not install it; do it yourself with: ${installer} install ${names}`);
}
