import { epochOf, type MessageBase, PAYLOAD_BYTES_MAX, range, type SeqNum, type Signed } from "@bft/core";
import type { Batch, PrePrepare } from "@bft/core/pbft";
import { askingToJoin, boasting, both, type Excesses, FAR_AHEAD, fillerBatch, joinBatch, justEnough } from "../excess.ts";
import { type Behaviour, type Effects, hasFired, type Liar, startTimer, withoutMessages } from "../lie.ts";

const PROPOSE_TIMER = "lie: propose";

export const EXCESSES: Excesses<Liar> = {
  oversize(liar) {
    const { random, config } = liar;
    let hasLied = false;
    const lie = asPrimary(liar, (truth) => {
      hasLied = true;
      if (random.chance(0.3))
        return liar.send(liar.others, proposal(liar, truth, fillerBatch(liar, PAYLOAD_BYTES_MAX - 2_000, 0)));
      const proposals = range(Math.min(2 * config.checkpointInterval, 32)).map((index) =>
        proposal(liar, { ...truth, seq: (truth.seq + index) as SeqNum }, fillerBatch(liar, config.batchBytesMax - 200, index)),
      );
      return liar.send(justEnough(liar), ...proposals);
    });
    return (input, honest) => (hasLied ? withoutMessages(honest) : lie(input, honest));
  },

  join(liar) {
    const lie = asPrimary(liar, (truth) => liar.send(liar.others, proposal(liar, truth, joinBatch(liar, epochOf(truth.view)))));
    return both(lie, askingToJoin(liar));
  },

  /** Replicas resend small batches unasked. So the liar proposes a large one, once they have heard its boast. */
  boast(liar) {
    let first: PrePrepare | null = null;
    const hold = asPrimary(liar, (truth) => {
      const isFirst = first === null;
      first ??= truth;
      return isFirst ? [startTimer(PROPOSE_TIMER, (1 + liar.random.below(4)) * liar.config.statusIntervalMs)] : [];
    });
    const late: Behaviour = (input, honest) =>
      first !== null && hasFired(input, PROPOSE_TIMER)
        ? liar.send(liar.others, proposal(liar, first, fillerBatch(liar, liar.config.batchBytesMax - 200, 0)))
        : hold(input, honest);
    const isProposal = ({ kind }: MessageBase) => kind === "pre-prepare";
    return both(
      late,
      boasting(liar, isProposal, (status) => [{ ...status, lastExecuted: FAR_AHEAD }]),
    );
  },
};

function asPrimary(liar: Liar, instead: (truth: PrePrepare) => Effects): Behaviour {
  return liar.replacing(({ message }) => (message.kind === "pre-prepare" ? instead(message as PrePrepare) : null));
}

function proposal(liar: Liar, like: PrePrepare, { digest, bytes }: Batch): Signed {
  return liar.sign<PrePrepare>({ ...like, digest }, bytes);
}
