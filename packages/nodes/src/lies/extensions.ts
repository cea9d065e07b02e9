import { counted } from "@bft/basics/format";
import { NO_BYTES } from "../abci/protobuf.ts";
import type { LieVariant } from "./lie.ts";
import {
  cut,
  hugeNumber,
  type Mutation,
  negativeNumber,
  omitField,
  PLAUSIBLE_NUMBERS,
  padBy,
  randomBytes,
  zeroNumber,
} from "./mutations.ts";

// The variants of a false vote extension. CometBFT signs each of them, so only its content can give it away.

const GARBAGE_BYTES = 40;
const LARGE_BYTES = 100_000;

function mutated(mutation: Mutation): LieVariant<Buffer> {
  return (extension, random, { field }) => {
    const changed = mutation(extension, random, field);
    return changed && { value: changed.value, text: `${changed.text} its vote extension` };
  };
}

export const FALSE_EXTENSIONS: readonly LieVariant<Buffer>[] = [
  (extension, random) => {
    const size = extension.length || GARBAGE_BYTES;
    return { value: randomBytes(size, random), text: `replaced its vote extension by ${counted(size, "random byte")}` };
  },
  () => ({ value: NO_BYTES, text: "sent an empty vote extension" }),
  (_, __, { olderExtension }) => olderExtension && { value: olderExtension, text: "repeated its previous vote extension" },
  (_, __, { othersExtension }) =>
    othersExtension && { value: othersExtension, text: "copied another validator's vote extension" },
  ...[cut, zeroNumber, negativeNumber, hugeNumber, omitField, padBy(LARGE_BYTES)].map(mutated),
];

export const PLAUSIBLE_EXTENSIONS = PLAUSIBLE_NUMBERS.map(mutated);
