// The part of JavaScript that users' code can rely on. It is a list, because each release of Node.js adds globals and
// methods, and any of them can be a clock, a storage, or a loop that costs a service no steps.
//
// Before you add a name, check that its result depends only on its arguments. If its work grows with them, also add it
// to `user-service/built-in-loops.ts`. A stored service can test for a name, so it must keep the list that it was
// built for: a longer list needs another line than `LISTED_ONLY`.

export function namesIn(words: string): ReadonlySet<string> {
  return new Set(words.trim().split(/\s+/));
}

const ERRORS = "Error AggregateError EvalError RangeError ReferenceError SyntaxError TypeError URIError";
export const TYPED_ARRAY_NAMES = `Uint8Array Int8Array Uint16Array Int16Array Uint32Array Int32Array Float32Array Float64Array
  Uint8ClampedArray BigUint64Array BigInt64Array`;

/** The globals that services, protocols and lies have in common. */
export const LANGUAGE_GLOBALS = namesIn(`Object Function Array Number parseFloat parseInt Infinity NaN undefined Boolean String
  Symbol RegExp globalThis JSON Math ArrayBuffer DataView BigInt Map Set WeakMap WeakSet Proxy Reflect decodeURI decodeURIComponent
  encodeURI encodeURIComponent escape unescape eval isFinite isNaN console ${ERRORS} ${TYPED_ARRAY_NAMES}`);

const TYPED_ARRAY = "Object.getPrototypeOf(Uint8Array)";
export const GENERATOR = "Object.getPrototypeOf(function* () {}).prototype";
export const ITERATOR = "Object.getPrototypeOf(Object.getPrototypeOf([].keys()))";

const LIST = `at copyWithin entries every fill filter find findIndex findLast findLastIndex forEach includes indexOf join keys
  lastIndexOf map reduce reduceRight reverse slice some sort toReversed toSorted toString values with`;
const VIEWS = "Int8 Uint8 Int16 Uint16 Int32 Uint32 Float16 Float32 Float64 BigInt64 BigUint64";
const BUFFER_VIEW = "buffer byteLength byteOffset";
const prototypeOf = (value: string) => `Object.getPrototypeOf(${value})`;
const each = (owners: string, suffix: string, names: string) =>
  [...namesIn(owners)].map((owner) => [owner + suffix, names] as const);

/** Every function and prototype may have these. */
export const BASIC_MEMBERS = namesIn("length name prototype constructor");

const MEMBERS: Readonly<Record<string, string>> = {
  ...Object.fromEntries([
    ...each(ERRORS, ".prototype", "message toString"),
    ...each(TYPED_ARRAY_NAMES, "", "BYTES_PER_ELEMENT"),
    ...each(TYPED_ARRAY_NAMES, ".prototype", "BYTES_PER_ELEMENT"),
  ]),
  Object: `assign create defineProperties defineProperty entries freeze fromEntries getOwnPropertyDescriptor
    getOwnPropertyDescriptors getOwnPropertyNames getOwnPropertySymbols getPrototypeOf groupBy hasOwn is isExtensible isFrozen
    isSealed keys preventExtensions seal setPrototypeOf values`,
  "Object.prototype": `__defineGetter__ __defineSetter__ __lookupGetter__ __lookupSetter__ __proto__ hasOwnProperty isPrototypeOf
    propertyIsEnumerable toLocaleString toString valueOf`,
  "Function.prototype": "apply arguments bind call caller toString",
  Array: "from isArray of",
  "Array.prototype": `${LIST} concat flat flatMap pop push shift splice toSpliced unshift`,
  "Array.prototype[Symbol.unscopables]": `at copyWithin entries fill find findIndex findLast findLastIndex flat flatMap includes keys
    toReversed toSorted toSpliced values`,
  Number: `isFinite isInteger isNaN isSafeInteger parseFloat parseInt EPSILON MAX_SAFE_INTEGER MAX_VALUE MIN_SAFE_INTEGER MIN_VALUE
    NaN NEGATIVE_INFINITY POSITIVE_INFINITY`,
  "Number.prototype": "toExponential toFixed toPrecision toString valueOf",
  "Boolean.prototype": "toString valueOf",
  BigInt: "asIntN asUintN",
  "BigInt.prototype": "toString valueOf",
  String: "fromCharCode fromCodePoint raw",
  "String.prototype": `anchor at big blink bold charAt charCodeAt codePointAt concat endsWith fixed fontcolor fontsize includes indexOf
    isWellFormed italics lastIndexOf link match matchAll normalize padEnd padStart repeat replace replaceAll search slice small split
    startsWith strike sub substr substring sup toLowerCase toString toUpperCase toWellFormed trim trimEnd trimLeft trimRight
    trimStart valueOf`,
  Symbol: `for keyFor asyncDispose asyncIterator dispose hasInstance isConcatSpreadable iterator match matchAll replace search species
    split toPrimitive toStringTag unscopables`,
  "Symbol.prototype": "description toString valueOf",
  RegExp: "escape input lastMatch lastParen leftContext rightContext $_ $& $+ $` $' $1 $2 $3 $4 $5 $6 $7 $8 $9",
  "RegExp.prototype":
    "compile dotAll exec flags global hasIndices ignoreCase multiline source sticky test toString unicode unicodeSets",
  Error: "captureStackTrace isError prepareStackTrace stackTraceLimit",
  JSON: "isRawJSON parse rawJSON stringify",
  Math: `abs acos acosh asin asinh atan atan2 atanh cbrt ceil clz32 cos cosh exp expm1 f16round floor fround hypot imul log log10 log1p
    log2 max min pow round sign sin sinh sqrt tan tanh trunc E LN10 LN2 LOG10E LOG2E PI SQRT1_2 SQRT2`,
  ArrayBuffer: "isView",
  "ArrayBuffer.prototype": "byteLength detached maxByteLength resizable resize slice transfer transferToFixedLength",
  "DataView.prototype": `${BUFFER_VIEW} ${VIEWS.replace(/\w+/g, "get$& set$&")}`,
  [TYPED_ARRAY]: "from of",
  [`${TYPED_ARRAY}.prototype`]: `${LIST} ${BUFFER_VIEW} set subarray toLocaleString`,
  Uint8Array: "BYTES_PER_ELEMENT fromBase64 fromHex",
  "Uint8Array.prototype": "BYTES_PER_ELEMENT setFromBase64 setFromHex toBase64 toHex",
  Map: "groupBy",
  "Map.prototype": "clear delete entries forEach get getOrInsert getOrInsertComputed has keys set size values",
  "Set.prototype": `add clear delete difference entries forEach has intersection isDisjointFrom isSubsetOf isSupersetOf keys size
    symmetricDifference union values`,
  "WeakMap.prototype": "delete get getOrInsert getOrInsertComputed has set",
  "WeakSet.prototype": "add delete has",
  Proxy: "revocable",
  Reflect: `apply construct defineProperty deleteProperty get getOwnPropertyDescriptor getPrototypeOf has isExtensible ownKeys
    preventExtensions set setPrototypeOf`,
  console: `assert clear context count countReset createTask debug dir dirxml error group groupCollapsed groupEnd info log profile
    profileEnd table time timeEnd timeLog timeStamp trace warn`,
  [ITERATOR]: "drop every filter find flatMap forEach map reduce some take toArray",
  [`${ITERATOR}.constructor`]: "concat from",
  [prototypeOf("[].keys()")]: "next",
  [prototypeOf("new Map().keys()")]: "next",
  [prototypeOf("new Set().keys()")]: "next",
  [prototypeOf('""[Symbol.iterator]()')]: "next",
  [prototypeOf('"".matchAll(/x/g)')]: "next",
  [prototypeOf("[].keys().take(0)")]: "next return",
  [prototypeOf("[].keys().constructor.from({ next() {} })")]: "next return",
  [GENERATOR]: "next return throw",
  [`${prototypeOf("async function* () {}")}.prototype`]: "next return throw",
};

/** The members of each built-in object, by an expression that gives this object. An object without a row has none. */
export const LANGUAGE_MEMBERS: ReadonlyMap<string, ReadonlySet<string>> = new Map(
  Object.entries(MEMBERS).map(([owner, names]) => [owner, namesIn(names)]),
);
