import { parseArgs } from "node:util";
import type { MessageBase } from "@bft/core";
import type { Behaviour } from "@bft/net";
import { runReplica } from "@bft/replica/process";
import { Flooder } from "./flooder.ts";

/** A replica process that can flood the others. It replaces a process that `bft up` started. */
const { values } = parseArgs({ options: { dir: { type: "string" }, id: { type: "string" } } });

let flooder: Flooder | null = null;

await runReplica({
  dir: values.dir ?? "",
  id: Number(values.id),
  behaviour: (name, context) => {
    flooder ??= new Flooder(context);
    return flooder.behaviour(name) as unknown as Behaviour<MessageBase>;
  },
});
