import * as fc from "fast-check";

const SURROGATES = 0xd800;
const SURROGATES_COUNT = 0x800;

/**
 * Any character of Unicode, as a unit for `fc.string`. The built-in unit `binary` has the same ones, but each process needs more than a
 * second to prepare it.
 */
export const anyCharacter = fc.integer({ min: 0, max: 0x10ffff - SURROGATES_COUNT }).map(
  (code) => String.fromCodePoint(code < SURROGATES ? code : code + SURROGATES_COUNT),
  (character) => {
    const code = typeof character === "string" ? (character.codePointAt(0) ?? 0) : 0;
    if (character !== String.fromCodePoint(code)) throw new TypeError(`not one character: ${character}`);
    return code < SURROGATES ? code : code - SURROGATES_COUNT;
  },
);
