import { findFilesWith } from "@bft/testing/base/bundled";
import { listenToUserCode } from "@bft/testing/user-code/warnings";
import { bundled } from "./command-line/bundled.ts";
import { runCommandLine } from "./command-line/command-line.ts";

findFilesWith(bundled);
listenToUserCode((line) => {
  // A line of progress might be in the way.
  if (process.stderr.isTTY) process.stderr.write("\r\u001b[K");
  if (line !== null) process.stderr.write(`${line}\n`);
});

// oclif loads each command from a file of its own. The programs in quick/ are a faster way for some.
await runCommandLine();
