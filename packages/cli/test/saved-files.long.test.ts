import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import type { PageName } from "@bft/basics/manual";
import { checkHistoryFile } from "@bft/cluster/check/history-file";
import { builtModule, splitOrigin } from "@bft/modules";
import { buildUserService, createCluster, mergedHeaderLine, readMerged } from "@bft/replica";
import { drawPlan, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { inManual } from "../../../test/support/project.ts";
import { verifyEvidence } from "../src/evidence/evidence.ts";
import { loadScenario } from "../src/scenario/load.ts";
import { subjectOf } from "../src/sim/subject.ts";
import { InputLines } from "../src/submit/input.ts";

/** Returns all examples in a language on a page of the documentation. They use the key ü instead of x. */
function examples(page: PageName, language: string): readonly string[] {
  const text = readFileSync(inManual(page), "utf8");
  const found = [...text.matchAll(new RegExp(`^\`\`\`${language}\\b[^\\n]*\\n(.*?)^\`\`\`$`, "gms"))].map(
    ([, code = ""]) => code,
  );
  expect(found, page).to.not.have.length(0);
  return found.map((code) => code.replaceAll(/\b(set|get|incr) x\b/g, "$1 ü"));
}

/** Returns the first program on a page, with a comment that has an ü. */
function firstProgram(page: PageName): string {
  return `// Grüße\n${examples(page, "js")[0]}`;
}

function transcript(): string {
  return writeTranscript({ purpose: "für alle", plan: drawPlan(7, {}), violated: null, trace: null });
}

const INVOKED = '{"at":1,"kind":"invoked","client":2,"timestamp":7,"operations":["set ü 1"],"readOnly":false}';

async function readTrace(path: string): Promise<unknown> {
  const merged = readMerged(path);
  if ("problem" in merged) throw new Error(merged.problem);
  return { header: merged.header, events: [...merged.events(expect.fail)] };
}

/** Some examples show only steps. */
function wholeScenario(text: string): string {
  return text.startsWith("name:") ? text : `name: mine\nabout: x\nsteps:\n${text}`;
}

const utf16 = (text: string) => Buffer.from(`\ufeff${text}`, "utf16le");

/** Each way gives the same result as the text itself. */
const WAYS: Readonly<Record<string, (text: string) => Buffer | string>> = {
  "with a byte-order mark": (text) => `\ufeff${text}`,
  "with the line ends of Windows": (text) => text.replaceAll("\n", "\r\n"),
  "with the line ends of old Macs": (text) => text.replaceAll("\n", "\r"),
  "as UTF-16": utf16,
  "as big-endian UTF-16": (text) => utf16(text).swap16(),
  "without a line end after the last line": (text) => text.trimEnd(),
  "with empty lines around it": (text) => `\n\n${text}\n\n`,
  "with spaces at the end of each line": (text) => text.replaceAll("\n", "  \n"),
};

/** These ways lose information. The message says where. */
const REFUSED: Readonly<Record<string, (text: string) => Buffer | string>> = {
  "in a code page of Windows": (text) => Buffer.from(text, "latin1"),
  "as UTF-16 without a byte-order mark": (text) => Buffer.from(text, "utf16le"),
};

async function readOperations(saved: Buffer | string): Promise<unknown> {
  const requests: (readonly string[])[] = [];
  const input = Readable.from([Buffer.from(saved as string)]);
  for await (const request of new InputLines(input).requestsUntil(new AbortController().signal)) requests.push(request);
  return requests;
}

const folder = mkdtempSync(join(tmpdir(), "bft-saved-"));
const configuration = JSON.stringify(await createCluster({ dir: join(folder, "bft"), faults: 1, service: "kv", basePort: null }));

describe("files from people", () => {
  after(() => rmSync(folder, { recursive: true }));

  const inFile = (name: string, read: (path: string) => Promise<unknown>) => (saved: Buffer | string) => {
    const path = join(folder, name);
    writeFileSync(path, saved);
    return read(path);
  };
  const inDocs = {
    scenarios: [examples("scenarios", "yaml").map(wholeScenario), inFile("mine.yaml", (path) => loadScenario(path))],
    histories: [examples("history-format", "json"), inFile("history.json", checkHistoryFile)],
    operations: [["set ü 1\n# a comment\nget ü\n"], readOperations],
    services: [
      [firstProgram("services")],
      inFile("votes.js", async (path) => splitOrigin((await buildUserService(path)).code).code),
    ],
    "protocols and lies": [[firstProgram("faults")], inFile("lie.js", async (path) => splitOrigin(builtModule(path)).code)],
  } as const;
  /** People also edit these, or send them to others. */
  const written = {
    transcripts: [[transcript()], inFile("run.txt", async (path) => (await subjectOf(path, {})).transcript)],
    traces: [[`${mergedHeaderLine({ protocol: "pbft", replicas: 4, faults: 1 })}\n${INVOKED}\n`], inFile("run.jsonl", readTrace)],
    "configurations and proofs": [
      [configuration.replace("127.0.0.1", "zürich")],
      inFile("cluster.json", (path) => verifyEvidence(path, path)),
    ],
  } as const;

  for (const [kind, [texts, read]] of Object.entries({ ...inDocs, ...written })) {
    // JavaScript is always UTF-8.
    const isRefused = (way: string) => way in REFUSED || (way.includes("UTF-16") && /services|lies/.test(kind));
    const ways = Object.entries({ ...WAYS, ...REFUSED });
    const meanings = new Map<string, Promise<unknown>>();
    const meaningOf = (text: string) => {
      if (!meanings.has(text)) meanings.set(text, read(text));
      return meanings.get(text);
    };
    for (const [way, save] of ways.filter(([name]) => !isRefused(name)))
      it(`${kind} mean the same if they are saved ${way}`, async () => {
        for (const text of texts) expect(await read(save(text)), text).to.deep.equal(await meaningOf(text));
      });
    for (const [way, save] of ways.filter(([name]) => isRefused(name)))
      it(`${kind} are refused, with the line and the column, if they are saved ${way}`, async () => {
        const text = texts.find((each) => each.includes("ü")) ?? "";
        const error = await read(save(text)).catch((reason: Error) => reason);
        expect(error)
          .to.be.instanceOf(Error)
          .and.have.property("message")
          .that.matches(/line \d+, column \d+ .*UTF-8/);
      });
  }
});
