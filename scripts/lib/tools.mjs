// @ts-check
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { accessSync, constants, existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, symlinkSync } from "node:fs";
import path from "node:path";
import { inRoot } from "./paths.mjs";
import { say } from "./say.mjs";

/** The first one has no user interface, and needs much less processor time. */
const browsers = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];

const installer = "apt-get";
const INSTALL = ["install", "--no-install-recommends"];

/** After these timeouts, the tests run without the missing tools. */
const updateMs = 60_000;
const installMs = 180_000;

/** With this variable, the tests install and download no programs. */
const FORBIDDING = "BFT_NO_INSTALL";

export function mayInstall() {
  return ["", "0"].includes(process.env[FORBIDDING] ?? "");
}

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

/** @type {(name: string) => () => boolean} */
const onPath = (name) => () => pathOf(name) !== undefined;

/** @type {(command: string, ...args: string[]) => () => boolean} */
const succeeds =
  (command, ...args) =>
  () =>
    spawnSync(command, args, { stdio: "ignore" }).status === 0;

/**
 * Debian's package redis-server starts a server at every boot. Its program is only a link to one in redis-tools, which
 * looks at the name by which it was called. So the build folder gets that link.
 */
function hasRedis() {
  if (pathOf("redis-server") !== undefined) return true;
  const program = pathOf("redis-check-rdb");
  if (program === undefined) return false;
  const folder = inRoot("build", "tools");
  mkdirSync(folder, { recursive: true });
  rmSync(path.join(folder, "redis-server"), { force: true });
  symlinkSync(program, path.join(folder, "redis-server"));
  process.env.PATH = `${process.env.PATH}${path.delimiter}${folder}`;
  return true;
}

/** Where the files of a package are that was unpacked instead of installed. @param {string} name */
const unpackedAt = (name) => inRoot("build", "tools", name);

/** Adds Debian's unpacked etcd to the PATH, unless there is another. */
function hasEtcd() {
  if (pathOf("etcd") !== undefined) return true;
  const folder = path.join(unpackedAt("etcd-server"), "usr", "bin");
  if (existsSync(folder)) process.env.PATH = `${process.env.PATH}${path.delimiter}${folder}`;
  return pathOf("etcd") !== undefined;
}

/**
 * A program that some tests need.
 * @typedef {object} Tool
 * @property {string} name its package in Debian
 * @property {string} purpose what is tested with it
 * @property {RegExp} tests
 * @property {() => boolean} isThere
 * @property {boolean} [needsRoot] its tests run only as root
 * @property {boolean} [startsServices] then only the user may install it
 * @property {boolean} [isUnpacked] installing it would start a service, so its files only go into the build folder
 */

/** @type {readonly Tool[]} */
const tools = [
  {
    name: "chromium-headless-shell",
    purpose: "pages in a browser",
    tests: /e2e\/(?:play|trace|traitor)\.test/,
    isThere: () => findBrowser() !== undefined,
  },
  { name: "git", purpose: "files in clones", tests: /e2e\/(?:git|team-week|test-in-ci)\.test/, isThere: onPath("git") },
  { name: "redis-tools", purpose: "the gateway beside Redis", tests: /like-redis\.test/, isThere: hasRedis },
  {
    name: "python3",
    purpose: "programs in Python",
    tests: /(?:fork-servers|e2e\/(?:grade|team-week|test-in-ci))\.test/,
    isThere: succeeds("python3", "--version"),
  },
  ...["flake8", "mypy"].map((tool) => ({
    name: `python3-${tool}`,
    purpose: "the code in Python",
    tests: /python-lint\.test/,
    isThere: succeeds("/usr/bin/python3", "-c", `import ${tool}`),
  })),
  {
    name: "python3-redis",
    purpose: "a client in Python",
    tests: /e2e\/gateway\.test/,
    isThere: succeeds("/usr/bin/python3", "-c", "import redis"),
  },
  {
    name: "libredis-perl",
    purpose: "a client in Perl",
    tests: /e2e\/gateway\.test/,
    isThere: succeeds("/usr/bin/perl", "-MRedis", "-e", "1"),
  },
  { name: "docker-compose", purpose: "compose.yaml", tests: /init\/deployment\.test/, isThere: onPath("docker-compose") },
  {
    name: "systemd",
    purpose: "the units for systemd",
    tests: /init\/deployment\.test/,
    isThere: onPath("systemd-analyze"),
    startsServices: true,
  },
  {
    name: "etcd-server",
    purpose: "nodes of etcd",
    tests: /nodes\/etcd\.test/,
    isThere: hasEtcd,
    isUnpacked: true,
  },
  {
    name: "strace",
    purpose: "slow disks and power failures",
    tests: /nodes\/(crashes|power-failures)\.test/,
    isThere: onPath("strace"),
  },
  { name: "iproute2", purpose: "several hosts", tests: /e2e\/hosts\.test/, isThere: onPath("ip"), needsRoot: true },
  { name: "nftables", purpose: "partitions between hosts", tests: /e2e\/hosts\.test/, isThere: onPath("nft"), needsRoot: true },
];

export const isRoot = () => process.getuid?.() === 0;

/** Other systems have other installers, and other names for the packages. */
const isDebian = () => existsSync("/etc/debian_version") && pathOf(installer) !== undefined;

/** @param {readonly string[]} tests their files */
function missingFor(tests) {
  const needed = tools.filter((tool) => tests.some((test) => tool.tests.test(test)));
  return needed.filter(({ needsRoot, isThere }) => (isRoot() || !needsRoot) && !isThere());
}

/** @param {readonly Tool[]} some */
const listed = (some) => some.map(({ name, purpose }) => `  ${name}, to test ${purpose}`).join("\n");

/**
 * @param {readonly string[]} args
 * @param {number} timeoutMs
 * @param {string} [cwd]
 * @returns {Promise<boolean>} whether it succeeded
 */
async function aptGet(args, timeoutMs, cwd) {
  const env = { ...process.env, DEBIAN_FRONTEND: "noninteractive" };
  const child = spawn(installer, ["-qq", "-o", "DPkg::Lock::Timeout=30", ...args], {
    cwd,
    env,
    stdio: "ignore",
    timeout: timeoutMs,
  });
  const [code] = await once(child, "close").catch(() => [null]);
  return code === 0;
}

/** Runs none of the package's scripts. @param {string} name */
async function unpack(name) {
  mkdirSync(path.dirname(unpackedAt(name)), { recursive: true });
  const folder = mkdtempSync(`${unpackedAt(name)}-`);
  const [archive] = (await aptGet(["download", name], installMs, folder)) ? readdirSync(folder) : [];
  const files = path.join(folder, "files");
  if (archive !== undefined && succeeds("dpkg-deb", "--extract", path.join(folder, archive), files)()) {
    rmSync(unpackedAt(name), { recursive: true, force: true });
    renameSync(files, unpackedAt(name));
  }
  rmSync(folder, { recursive: true, force: true });
}

/**
 * Installs the tools that these tests need, if it can and may. A test whose tool is missing is skipped.
 * @param {readonly string[]} tests their files
 */
export async function ensureTools(tests) {
  const missing = missingFor(tests).filter(({ startsServices }) => !startsServices);
  if (missing.length === 0 || !isRoot() || !isDebian() || !mayInstall()) return;
  say(`some tests need these packages, which start no service:\n${listed(missing)}`);
  say(`installing them with ${installer}; to forbid that, set ${FORBIDDING}=1 ...`);
  const install = (/** @type {string[]} */ names) => aptGet([...INSTALL, "-y", "--no-remove", ...names], installMs);
  const names = missing.filter(({ isUnpacked }) => !isUnpacked).map(({ name }) => name);
  if (!(await aptGet(["update"], updateMs))) return;
  for (const { name, isUnpacked } of missing) if (isUnpacked) await unpack(name);
  // One package that this system lacks fails the whole command.
  if (names.length > 0 && !(await install(names)) && names.length > 1) for (const name of names) await install([name]);
  // Some tools get into the PATH when they are found.
  for (const { isThere } of missing) isThere();
}

/**
 * Says what would let the skipped tests run.
 * @param {readonly string[]} tests their files
 * @returns {string[]}
 */
export function adviceFor(tests) {
  const missing = missingFor(tests);
  const command = [...(isRoot() ? [] : ["sudo"]), installer, ...INSTALL, ...missing.map(({ name }) => name)].join(" ");
  const forRoot = tests.some((test) => /e2e\/(?:hosts|full-disk)\.test/.test(test));
  return [
    ...(missing.length === 0
      ? []
      : [`these packages are missing:\n${listed(missing)}`, `on Debian, install them with: ${command}`]),
    ...(forRoot && !isRoot() ? ["the tests with several hosts and with a full disk need root on Linux"] : []),
  ];
}
