// @ts-check

/** cbor-x only encodes (docs/adr/0020), but its encoder extends its decoder, which only stores the options. */
const NO_DECODER = `
  export class Decoder { constructor(options) { Object.assign(this, options); } }
  export class Tag {}
  export let FLOAT32_OPTIONS = {}, mult10, typedArrays, addExtension, decode, decodeMultiple, clearSource;
  export let _stream = {}, roundFloat32, isNativeAccelerationEnabled, setSizeLimits;`;

/**
 * Keeps the page of `bft play` and its worker small.
 * @type {import("esbuild").Plugin}
 */
export const withoutDecoder = {
  name: "without-decoder",
  setup: ({ onLoad }) => onLoad({ filter: /cbor-x.decode\.js$/ }, () => ({ contents: NO_DECODER })),
};
