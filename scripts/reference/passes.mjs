// @ts-check
import { importSource } from "../lib/paths.mjs";
import { table } from "./lists.mjs";

const tableAfter = (/** @type {string} */ head) => new RegExp(`^\\| ${head} \\|.*(?:\\n\\|.*)*`, "m");

/** Renews the three tables of the page on what a pass needs. @param {string} page */
export async function withPassTables(page) {
  const { REQUIREMENTS, SUBJECTS } = await importSource("basics/src/pass/requirements.ts");
  const { FAULT_SIGNS } = await importSource("basics/src/pass/faults.ts");
  const code = (/** @type {string} */ name) => `\`${name}\``;
  const faults = Map.groupBy(Object.keys(FAULT_SIGNS), (name) => FAULT_SIGNS[name]);
  const tables = [
    table(
      ["requirement", "what a pass must have seen"],
      Object.entries(REQUIREMENTS).map(([name, { sign }]) => [code(name), sign]),
    ),
    table(
      ["subject", "its requirements"],
      Object.values(SUBJECTS).map(({ title, requires }) => [title, requires.map(code).join(", ")]),
    ),
    table(
      ["fault", "it has happened once"],
      Array.from(faults, ([sign, names]) => [names.map(code).join(", "), sign]),
    ),
  ];
  return tables.reduce((text, each) => text.replace(tableAfter(each.split(" ")[1] ?? ""), () => each), page);
}
