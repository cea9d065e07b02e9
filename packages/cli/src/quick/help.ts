import { runCommandLine } from "../command-line/command-line.js";
import Help from "../help.js";

void runCommandLine((argv, config) => new Help(config).showHelp(argv));
