import * as fc from "fast-check";

const awkward = fc.constantFrom(
  "",
  '"',
  "\\",
  "\n",
  "\0",
  "\x1f",
  "\x7f",
  "\x80",
  "\u07ff",
  "\u0800",
  "😀",
  "\ud800",
  "\udfff",
  "\ufeff",
  "\ufffd",
);
const edge = fc.oneof(fc.constant(""), awkward);
const filler = fc.constantFrom("v", "v", "é", "漢", "😀");
/** Just below the lengths at which code switches to a fast path, or fills a buffer. */
const count = fc.constantFrom(0, 0, 22, 30, 126, 254, 2046, 2046, 16_382, 21_844);

/** Short and long strings, some of them with escaped characters or lone surrogates. */
export const anyLengthText: fc.Arbitrary<string> = fc
  .tuple(edge, filler, count, edge, fc.nat(4))
  .map(([first, sign, before, inner, after]) => first + sign.repeat(before) + inner + sign.repeat(after));
