import { chmodSync, realpathSync, statSync } from "node:fs";
import path from "node:path";
import { CliError } from "@bft/basics/cli-error";
import { orNull } from "@bft/basics/errors";
import type { Finding } from "@bft/search";
import type { Transcript } from "@bft/sim";
import { readBounded, writeWhole } from "../folder/files.ts";
import { idOf } from "../folder/ids.ts";
import { FILE_BYTES_MAX, SYMPTOM_MARK } from "../folder/saved.ts";
import { clockBudget } from "../runner/clock.ts";
import { Timetable } from "../runner/timetable.ts";
import { AFTER_ERROR, identified, NOT_EXAMINED, type SimulatedFinding } from "./finding.ts";
import { ROUTE_MARK, routeIn, savedTranscriptOf } from "./transcripts.ts";

const ID_IN_NAME = /^[\w-]+?-[\da-f]{8}(?=(-\d+)?\.txt$)/;

/**
 * The file of a finding that `bft sim shrink --replace` works on. It is the user's regression test for one bug, so only
 * a run with the same id may take its place, and what the user has written into it stays.
 */
export class SavedFinding {
  readonly #file: string;
  readonly #text: string;
  readonly #transcript: Transcript;

  constructor(file: string, transcript: Transcript) {
    this.#file = file;
    this.#text = readBounded(file, FILE_BYTES_MAX);
    this.#transcript = transcript;
  }

  /** @throws CliError if the file was saved for another finding than its run shows today */
  identify(run: Finding): SimulatedFinding {
    const finding = identified({ ...run, route: routeIn(this.#text) });
    const { id, checker } = finding;
    const [named = id] = ID_IN_NAME.exec(path.basename(this.#file)) ?? [];
    const provisional = [NOT_EXAMINED, AFTER_ERROR].map((symptom) => idOf({ checker, symptom, needs: [] }));
    const hasItsId = named === id || provisional.includes(named);
    if (hasItsId && this.#transcript.violated === checker) return finding;
    const why = hasItsId ? `its run shows ${id}, unlike its line "expect"` : `its run shows ${id} instead of ${named}`;
    throw new CliError("other-finding", `${this.#file} stays as it is, because ${why}; for a smaller copy, omit --replace`);
  }

  /** Returns null once the file has the smallest run, and otherwise the reason why it stays as it is. */
  replace(whole: SimulatedFinding, smaller: SimulatedFinding | null): string | null {
    if (smaller === null) return "there was no time to check the id of the smaller run";
    if (smaller.id !== whole.id) return `the smaller run has the id ${smaller.id} instead of ${whole.id}`;
    if (JSON.stringify(smaller.plan) === JSON.stringify(this.#transcript.plan)) return null;
    const text = this.#textFor(whole, smaller);
    if (orNull(() => readBounded(this.#file, FILE_BYTES_MAX)) !== this.#text) return "it has changed in the meantime";
    const { mode } = statSync(this.#file);
    writeWhole(realpathSync(this.#file), text);
    chmodSync(this.#file, mode);
    return null;
  }

  #textFor(whole: SimulatedFinding, smaller: SimulatedFinding): string {
    const { purpose, plan } = this.#transcript;
    // The file names its protocol in a way that suits every checkout, which the command line need not do.
    const protocol = /^protocol:(.*)/m.exec(this.#text)?.[1]?.trim() ?? plan.protocol;
    const wordsIn = (text: string) => text.trim().replace(/\s+/g, " ");
    const hasOwnPurpose = !wordsIn(whole.what).startsWith(wordsIn(purpose));
    // Even after Ctrl+C, this run must end, or the file would lose its course.
    const timetable = new Timetable(clockBudget(Number.POSITIVE_INFINITY), { stopped: () => false });
    const text = savedTranscriptOf({ ...smaller, what: hasOwnPurpose ? purpose : smaller.what }, protocol, timetable);
    const comments = this.#text.match(/^[ \t]*#.*/gm) ?? [];
    const ownComments = comments.filter((line) => !line.startsWith(ROUTE_MARK) && !line.startsWith(SYMPTOM_MARK));
    return [...ownComments, text].join("\n");
  }
}
