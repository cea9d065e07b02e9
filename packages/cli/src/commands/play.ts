import { folderCommand } from "../command-line/command.js";
import { fileFlag, numberFlag, portFlag, switchFlag, textFlag } from "../command-line/flags.js";
import { allowOwnModules } from "../command-line/own-code.js";
import { pageFileIn } from "../play/page.js";
import { play, playLive } from "../play/play.js";

const CHAPTERS = 8;

export default folderCommand({
  summary: "break a cluster in the browser, and see why it survives or fails",
  description: [
    "The command writes one HTML file and opens it. The page runs a simulated cluster in slow motion, with the same code as a real one. Eight short chapters show what replicas do when one of them crashes or lies. The file works offline.",
    "With --json: {output}, or {url} with --live.",
  ],
  examples: [
    "bft play # play with a simulated cluster",
    "bft play --output lesson.html --no-open # write the file without opening it, for example to share it with students",
    "bft play --protocol hotstuff # play with another protocol",
    "bft play --protocol ./mine.js # play with your own protocol",
    'bft play --protocol "python3 replica.py" # watch the program that you wrote for bft grade',
    "bft play --live # watch and disrupt the running cluster",
  ],
  flags: {
    output: fileFlag("the file to write", { default: "bft-play.html", exclusive: ["live"] }),
    protocol: textFlag(
      "protocol to begin with: a built-in one, your own module, or a program in another language",
      "<name|./file.js|command>",
      { exclusive: ["live", "chapter"] },
    ),
    behaviour: textFlag("add your own lie to the choices on the page", "<./file.js>", { exclusive: ["live"] }),
    chapter: numberFlag("the chapter to begin with", 1, CHAPTERS, { exclusive: ["live"] }),
    live: switchFlag("follow the running cluster instead; whatever you do on the page then happens to the real cluster"),
    port: portFlag("serve the page on this local port", { dependsOn: ["live"] }),
    open: switchFlag("open the page in the browser", { default: true, allowNo: true }),
  },
  async run({ flags, open, output, root }) {
    const options = { pageFile: pageFileIn(root), isOpened: flags.open, output };
    if (flags.live) return playLive(await open(), flags.port ?? 0, options);
    allowOwnModules();
    await play(flags.output, flags.chapter ?? null, flags, options);
  },
});
