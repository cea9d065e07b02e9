import type { ProtocolModule } from "../../runtime/one-file/protocol.ts";
import { protocol as aleoCommit } from "./aleo-commit.ts";
import { protocol as chainedHotstuff } from "./chained-hotstuff.ts";
import { protocol as dbft } from "./dbft.ts";
import { protocol as dbftFour } from "./dbft-four.ts";
import { protocol as dbftLock } from "./dbft-lock.ts";
import { protocol as fab } from "./fab.ts";
import { protocol as fastHotstuff } from "./fast-hotstuff.ts";
import { protocol as ibft } from "./ibft.ts";
import { protocol as ibftQuorum } from "./ibft-quorum.ts";
import { protocol as ibftSeal } from "./ibft-seal.ts";
import { protocol as mysticetiJump } from "./mysticeti-jump.ts";
import { protocol as tendermintDraft } from "./tendermint-draft.ts";
import { protocol as twoPhaseHotstuff } from "./two-phase-hotstuff.ts";
import { protocol as zyzzyva } from "./zyzzyva.ts";

/** The protocols of `bft flaws`, with their flaws or repaired, by the names of their files. */
export const FLAWED: Readonly<Record<string, (isRepaired: boolean) => ProtocolModule>> = {
  "aleo-commit": aleoCommit,
  "chained-hotstuff": chainedHotstuff,
  dbft,
  "dbft-four": dbftFour,
  "dbft-lock": dbftLock,
  fab,
  "fast-hotstuff": fastHotstuff,
  ibft,
  "ibft-quorum": ibftQuorum,
  "ibft-seal": ibftSeal,
  "mysticeti-jump": mysticetiJump,
  "tendermint-draft": tendermintDraft,
  "two-phase-hotstuff": twoPhaseHotstuff,
  zyzzyva,
};
