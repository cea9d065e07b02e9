import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import type { Lab } from "../../support/lab.ts";
import type { Variant } from "./toy-chain.ts";

/**
 * Writes toy-chain.ts as the program `toyd`, in place of an earlier variant, and returns the command that tests it.
 * Shrinking starts it hundreds of times, so it is a startup snapshot of Node.js, which has read its descriptors already.
 */
export function testOfToyChain({ dir }: Lab, variant: Variant): readonly string[] {
  const [program, outfile, snapshot] = [join(dir, "toyd"), join(dir, "toyd.cjs"), join(dir, "toyd.blob")];
  buildSync({
    entryPoints: [join(import.meta.dirname, "toy-chain.ts")],
    outfile,
    bundle: true,
    platform: "node",
    format: "iife",
  });
  execFileSync(process.execPath, ["--snapshot-blob", snapshot, "--build-snapshot", outfile, variant], { stdio: "pipe" });
  writeFileSync(program, `#!/bin/sh\nexec "${process.execPath}" --snapshot-blob "${snapshot}" -- "$@"\n`, { mode: 0o755 });
  return ["test", "--node", "cosmos", "--app", "./toyd", "--simulation-only", "--folder", "f"];
}
