import { listenToUserCode } from "@bft/testing/user-code/warnings";
import { runCommandLine } from "./command-line/command-line.js";

listenToUserCode((line) => {
  // A line of progress might be in the way.
  if (process.stderr.isTTY) process.stderr.write("\r\u001b[K");
  if (line !== null) process.stderr.write(`${line}\n`);
});

// oclif loads each command from a file of its own. everyday-main.ts is a quicker way for some.
await runCommandLine();
