// @ts-check
import { spawn } from "node:child_process";
import { constants } from "node:os";
import { inRoot, root } from "./paths.mjs";

/**
 * @typedef {object} Outcome
 * @property {number} code the exit code, or 128 + the signal's number if a signal ended the process
 * @property {string} output everything that the process printed, if the output was captured
 */

/**
 * @param {number | null} code
 * @param {NodeJS.Signals | null} signal
 */
export function exitCodeOf(code, signal) {
  return code ?? 128 + (signal === null ? 0 : constants.signals[signal]);
}

/**
 * @param {string} command
 * @param {readonly string[]} args
 * @param {{ capture?: boolean, env?: NodeJS.ProcessEnv, cwd?: string }} [options] `capture` hides the output and returns it
 * @returns {Promise<Outcome>}
 */
export function run(command, args, { capture = false, env = process.env, cwd = root } = {}) {
  return new Promise((resolve, reject) => {
    // The compiler trusts PWD. If that leads through a link, it sees each package under two paths.
    const child = spawn(command, args, {
      cwd,
      env: { ...env, PWD: cwd },
      stdio: capture ? ["ignore", "pipe", "pipe"] : "inherit",
    });
    let output = "";
    /** @param {string} text */
    const collect = (text) => {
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
 * @param {string} entry in node_modules, such as "mocha/bin/mocha.js"
 * @param {readonly string[]} args
 * @param {{ capture?: boolean }} [options]
 */
export function runTool(entry, args, options) {
  return run(process.execPath, [inRoot("node_modules", ...entry.split("/")), ...args], options);
}
