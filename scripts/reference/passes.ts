import { FAULT_SIGNS } from "../../packages/basics/src/pass/faults.ts";
import { REQUIREMENTS, SUBJECTS } from "../../packages/basics/src/pass/requirements.ts";
import { table } from "./lists.ts";

const tableAfter = (head: string) => new RegExp(`^\\| ${head} \\|.*(?:\\n\\|.*)*`, "m");

/** Renews the three tables of the page on what a pass needs. */
export function withPassTables(page: string) {
  const code = (name: string) => `\`${name}\``;
  const faults = Map.groupBy(Object.entries(FAULT_SIGNS), ([, sign]) => sign);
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
      Array.from(faults, ([sign, same]) => [same.map(([name]) => code(name)).join(", "), sign]),
    ),
  ];
  return tables.reduce((text, each) => text.replace(tableAfter(each.split(" ")[1] ?? ""), () => each), page);
}
