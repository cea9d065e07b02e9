import { execFile } from "node:child_process";
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { inProject } from "../../support/project.ts";

export const SOURCES = inProject("test", "toolchains", "nodes", "chain");

/** Without optimizations, a build takes about two minutes. */
const GO_FLAGS = ["-mod=mod", "-gcflags=all=-N -l -dwarf=false", "-ldflags=-s -w"];

/**
 * The SDK's go.mod pins all other modules, among them gogoproto with its generator. Protocompile raises the version of
 * google.golang.org/protobuf, and the golang/protobuf of the SDK 0.50.4 doesn't compile with that one.
 */
const MODULES = ["github.com/bufbuild/protocompile v0.14.1", "github.com/golang/protobuf v1.5.4"];

/** The SDK replaces these modules, so a chain must do that too. */
const REPLACEMENTS = [
  "github.com/99designs/keyring => github.com/cosmos/keyring v1.2.0",
  "github.com/syndtr/goleveldb => github.com/syndtr/goleveldb v1.0.1-0.20210819022825-2ae1ddf74ef7",
];

/** For each module with .proto files that the chain imports, one of its Go packages. */
const PROTO_PACKAGES = [
  "github.com/cosmos/cosmos-sdk/types",
  "github.com/cosmos/cosmos-proto",
  "github.com/cosmos/gogoproto/gogoproto",
];

/**
 * Builds the chain, and the `cometbft` of the version that it embeds. Returns the folder with both.
 * @param purpose gives each test file a folder of its own, because the files run in parallel
 */
export async function buildChain(sdk: string, purpose: string): Promise<string> {
  const cwd = inProject("build", "tools", `cosmos-sdk-${sdk}-${purpose}`);
  const run = (program: string, ...words: string[]) =>
    promisify(execFile)(program, words, { cwd, env: { ...process.env, CGO_ENABLED: "0" } });
  cpSync(SOURCES, cwd, { recursive: true });
  const required = [`github.com/cosmos/cosmos-sdk ${sdk}`, ...MODULES].map((each) => `require ${each}`);
  const lines = ["module chain", "go 1.27", ...required];
  writeFileSync(join(cwd, "go.mod"), [...lines, ...REPLACEMENTS.map((each) => `replace ${each}`)].join("\n"));

  await run("go", "build", ...GO_FLAGS, "-o", "tools/", "./protoc", "github.com/cosmos/gogoproto/protoc-gen-gocosmos");
  const { stdout } = await run("go", "list", "-mod=mod", "-f", "{{.Module.Dir}}", ...PROTO_PACKAGES);
  const modules = stdout.trim().split("\n");
  await run("tools/protoc", "tools/protoc-gen-gocosmos", ...modules.flatMap((folder) => [folder, join(folder, "proto")]));

  await run("go", "build", ...GO_FLAGS, "-o", "bin/", ".", "github.com/cometbft/cometbft/cmd/cometbft");
  return join(cwd, "bin");
}
