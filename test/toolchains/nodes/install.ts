import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { inProject } from "../../support/project.ts";

const VERSION = "v0.38.27";
export const COMETBFT_FOLDER = inProject("build", "tools", `cometbft-${VERSION}`);
export const MAY_INSTALL = ["", "0"].includes(process.env["BFT_NO_INSTALL"] ?? "");

/** These flags shorten the build. */
const GO_FLAGS = ["-gcflags=all=-l -dwarf=false", "-ldflags=-s -w"];

/** With BFT_NO_INSTALL=1, the programs must be in the PATH. */
export async function installCometbft(): Promise<void> {
  if (!MAY_INSTALL || ["cometbft", "abci-cli"].every((name) => existsSync(join(COMETBFT_FOLDER, name)))) return;
  const programs = ["cmd/cometbft", "abci/cmd/abci-cli"].map((path) => `github.com/cometbft/cometbft/${path}@${VERSION}`);
  await promisify(execFile)("go", ["install", ...GO_FLAGS, ...programs], { env: { ...process.env, GOBIN: COMETBFT_FOLDER } });
}
