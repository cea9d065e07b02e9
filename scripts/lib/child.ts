import { spawn } from "node:child_process";
import { constants } from "node:os";
import { inRoot, root } from "./paths.ts";

export interface Outcome {
  /** The exit code, or 128 + the signal's number if a signal ended the process. */
  readonly code: number;
  /** Everything that the process printed, if the output was captured. */
  readonly output: string;
}

export function exitCodeOf(code: number | null, signal: NodeJS.Signals | null) {
  return code ?? 128 + (signal === null ? 0 : constants.signals[signal]);
}

/** @param options `capture` hides the output and returns it */
export function run(
  command: string,
  args: readonly string[],
  { capture = false, env = process.env, cwd = root }: { capture?: boolean; env?: NodeJS.ProcessEnv; cwd?: string } = {},
): Promise<Outcome> {
  return new Promise((resolve, reject) => {
    // The compiler trusts PWD. If that leads through a link, it sees each package under two paths.
    const child = spawn(command, args, {
      cwd,
      env: { ...env, PWD: cwd },
      stdio: capture ? ["ignore", "pipe", "pipe"] : "inherit",
    });
    let output = "";
    const collect = (text: string) => {
      output += text;
    };
    child.stdout?.setEncoding("utf8").on("data", collect);
    child.stderr?.setEncoding("utf8").on("data", collect);
    child.on("error", reject);
    child.on("close", (code, signal) => resolve({ code: exitCodeOf(code, signal), output }));
  });
}

/**
 * Runs one of the project's development tools by the path of its entry file, without a shell or a .bin shim.
 * @param entry in node_modules, such as "mocha/bin/mocha.js"
 */
export function runTool(entry: string, args: readonly string[], options?: { capture?: boolean }) {
  return run(process.execPath, [inRoot("node_modules", ...entry.split("/")), ...args], options);
}
