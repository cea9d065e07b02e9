import { readFileSync } from "node:fs";
import { misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { listed } from "@bft/core";
import { NODE_NAMES } from "@bft/nodes";
import { bundled } from "../command-line/bundled.ts";
import { withTypes } from "./typescript.ts";

/** The files of `bft new node` by name, and the commands to try. */
export function newNode(name: string, ending = "ts", like = "cometbft") {
  if (ending !== "ts") throw misuse(`the examples of nodes are in TypeScript; try: ${bft`new node ${name}.ts`}`);
  if (!NODE_NAMES.includes(like)) throw misuse(`${like} is not a node; --like knows ${listed(NODE_NAMES)}`);
  const file = `${name}.ts`;
  const source = readFileSync(bundled(`nodes/${like}.ts`), "utf8").replace("../interface.ts", "bft-cli/node");
  return { texts: withTypes(file, source, "node"), next: [bft`up --node ./${file}`.typed(), bft`test --node ./${file}`.typed()] };
}
