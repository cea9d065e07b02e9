import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { systemCode } from "@bft/basics/errors";
import { makeFolder, namesIn, numbersIn, syncFolder } from "@bft/basics/files";
import { contentOf, removeOwn } from "./own-files.ts";
import { ClusterPaths } from "./paths.ts";

/** Far more than the commands that can run at once. */
const FILES_KEPT = 1_000;

/**
 * Returns a number above `known` that no instance of this cluster has had. Whoever creates a number's file owns it.
 * Asking the replicas is not enough: those that know the latest number might be down.
 */
export function newInstanceNumber(dir: string, known: number): number {
  const folder = new ClusterPaths(dir).instances;
  makeFolder(folder);
  let number = Math.max(known, ...numbersIn(namesIn(folder), /^(\d{1,15})$/)) + 1;
  while (!creates(join(folder, String(number)))) number += 1;
  syncFolder(folder);
  removeOwn(contentOf(dir, join(folder, String(number - FILES_KEPT))).own);
  return number;
}

function creates(file: string): boolean {
  try {
    writeFileSync(file, "", { flag: "wx" });
    return true;
  } catch (error) {
    if (systemCode(error) === "EEXIST") return false;
    throw error;
  }
}
