import { misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { typeCheckOf, withTypes } from "./typescript.ts";

const SOURCE = `import type { ValidatorLie } from "bft-cli/node";

// Each function gets the truth, and returns what to send instead, or undefined to be honest this time.
// Besides proposal(), you can write commit() for the votes that your application injects, and extension().
export default {
  // Remove this line if your application may accept such a block, and only lets the transaction fail.
  mustBeRefused: true,

  /** Adds a transaction that CheckTx would never have let into the mempool. */
  proposal(txs, liar) {
    return [...txs, \`pay alice bob -\${liar.height}\`];
  },
} satisfies ValidatorLie;
`;

/** The files of `bft new lie --node` by name, and the commands to try. */
export function newValidatorLie(name: string, ending = "ts") {
  if (ending !== "ts") throw misuse(`the example of a validator's lie is in TypeScript; try: ${bft`new lie ${name}.ts --node`}`);
  const file = `${name}.ts`;
  const test = bft`test --node cometbft --app ./my-app --faults app-lie --behaviour ./${file}`.typed();
  return {
    texts: withTypes(file, SOURCE, "node"),
    next: [bft`byzantine 1 ./${file}`.typed(), bft`check`.typed(), test, typeCheckOf(file)],
  };
}
