import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { type Browser, launch } from "puppeteer-core";

const HOW_TO_GET_ONE =
  "could not find Chromium; on Debian, install it with: apt-get install chromium; elsewhere, set CHROMIUM=/path/to/chrome";

/** The first one has no user interface, and needs much less CPU time. */
const BROWSERS = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];

function findBrowser(): string | undefined {
  const { CHROMIUM, PATH = "" } = process.env;
  return CHROMIUM || BROWSERS.flatMap((name) => PATH.split(delimiter).map((folder) => join(folder, name))).find(existsSync);
}

/** Starts a browser. If none is installed, prints how to get one and returns null. */
export async function openBrowser(): Promise<Browser | null> {
  const executablePath = findBrowser();
  if (executablePath === undefined) {
    process.stderr.write(`${HOW_TO_GET_ONE}\n`);
    return null;
  }
  // Chromium's sandbox does not work for root, and tests in containers usually run as root.
  const sandbox = process.getuid?.() === 0 ? ["--no-sandbox"] : [];
  return launch({
    executablePath,
    // Without a graphics card, Chromium would emulate one, which needs more processor time than drawing.
    args: [...sandbox, "--disable-gpu", "--disable-dev-shm-usage", "--disable-background-networking"],
    timeout: 45_000,
  });
}
