import { runBundledCommand } from "../command-line/command-line.js";
import Status from "../commands/status.js";

void runBundledCommand("status", Status);
