import type { Signed } from "@bft/core";
import { makeBatch, type PbftMessage } from "@bft/core/pbft";
import type { PbftLies } from "./tools.js";

/** Lies that matter in clusters with MACs (docs/adr/0078). */
export const MACS: PbftLies = {
  "split-macs": {
    summary: "sends each commit with a valid MAC to some replicas, and with an invalid one to the others",
    holds: "whoever gets an invalid MAC or signature drops the message, as if it were lost",
    create: (liar) =>
      liar.replacing((signed, to) => {
        if (signed.kind !== "commit") return null;
        return to.flatMap((replica) => liar.send([replica], liar.random.chance(0.5) ? signed : forged(signed)));
      }),
  },
  "false-history": {
    summary: "tells replicas that are behind that all batches were empty, and sends them such batches",
    holds:
      "f+1 replicas must say the same about a batch, so at least one of them is correct; without MACs, a quorum's signatures must prove it",
    create(liar) {
      const { digest, bytes } = makeBatch([], liar.ports);
      return liar.replacing(({ message }, to) => {
        if (message.kind === "committed") return liar.tell(to, message, bytes);
        if (message.kind !== "decided") return null;
        return liar.tell(to, { ...message, batches: message.batches.map(({ view }) => ({ view, digest })) });
      });
    },
  },
};

function forged(signed: Signed<PbftMessage>): Signed<PbftMessage> {
  return { ...signed, signature: signed.signature.with(-1, 1 ^ (signed.signature.at(-1) ?? 0)) };
}
