import { runCommandLine } from "./command-line/command-line.js";

// oclif loads each command from a file of its own. everyday-main.ts is a quicker way for some.
await runCommandLine();
