import type { AnyNode, CallExpression, NewExpression, YieldExpression } from "acorn";
import { fieldOf } from "../user-module/differences/script.ts";
import { ITERATOR, namesIn, TYPED_ARRAY_NAMES } from "../user-module/language.ts";
import { ELEMENTS_PER_STEP } from "./meter.ts";

// Some built-in functions loop, and `COSTS` in realm.ts doesn't charge for them: `Array(2e9).keys().drop(2e9)` blocks a
// replica. The realm can't begin to charge, because stored logs rely on its prices, and because a replica of the last
// release runs the same code during a rolling upgrade. So the built code carries these charges itself, and they cost
// the same under every release.
//
// The build can't know the type of a value. So it wraps the values around each call that has a suspicious name, and the
// wrapper charges only for built-in collections and iterators. An iterator pays for each element that it yields,
// whichever function consumes it. Code that hides a method's name, as with `bind`, can still escape.

/** These can return an iterator. So can a call with a computed name, such as `list[Symbol.iterator]()`. */
const MAKE_ITERATORS = namesIn("keys values entries matchAll flatMap from concat call apply");
/** These drain an iterator without a callback. It can be a generator that delegates. */
const DRAIN_ITERATORS = namesIn("drop toArray");
/** These walk through their receiver or their arguments. */
const WALK =
  namesIn(`union intersection difference symmetricDifference isSubsetOf isSupersetOf isDisjointFrom groupBy isWellFormed
  toWellFormed toHex toBase64 fromHex fromBase64 setFromHex setFromBase64 escape rawJSON resize transfer transferToFixedLength`);
/** These constructors walk through their argument. */
const COLLECTIONS = namesIn(`Set Map WeakSet WeakMap AggregateError ${TYPED_ARRAY_NAMES}`);

/** The statement that defines the wrappers. It follows the service's function, and leaves that the script's value. */
export function wrappersFor(meter: string): string {
  return `const ${meter}_count = {
  iterators: ${ITERATOR},
  charge(meter, steps) { if ((meter.fuel -= steps) < 0) meter.stop(); },
  yields(meter, value) {
    if (!this.iterators.isPrototypeOf(value) || Object.hasOwn(value, "next") || !Object.isExtensible(value)) return value;
    const { next } = value;
    let count = 0;
    const counted = (...args) => {
      if (++count % ${ELEMENTS_PER_STEP} === 0) this.charge(meter, 1);
      return Reflect.apply(next, value, args);
    };
    return Object.defineProperty(value, "next", { value: counted, writable: true, configurable: true });
  },
  walks(meter, value) {
    const hasSize = value instanceof Set || value instanceof Map;
    const hasLength = typeof value === "string" || Array.isArray(value) || ArrayBuffer.isView(value);
    const size = hasSize ? value.size : hasLength ? value.length : value instanceof ArrayBuffer ? value.byteLength : 0;
    if (size > 0) this.charge(meter, Math.floor(size / ${ELEMENTS_PER_STEP}));
    return this.yields(meter, value);
  },
  boxed: (value) => (value === undefined ? undefined : [value]),
};`;
}

/** Puts text before and after a node. Inner nodes must come first. */
type Around = (node: AnyNode, before: string, after: string) => void;

/** The visitors that add the calls of the wrappers. */
export function loopCounters(around: Around, meter: string) {
  const marked = (text: string) => `/*${meter}{*/${text}/*}*/`;

  function wrap(node: AnyNode, wrapper: "yields" | "walks"): void {
    // A spread is charged already.
    if (node.type === "Super" || node.type === "SpreadElement") return;
    const call = `${meter}_count.${wrapper}(${meter},`;
    // In `a?.keys().next()`, the rest of the chain must still be skipped if there is no `a`.
    if (isOptional(node)) around(node, marked(`${meter}_count.boxed(${call}`), marked("))?.[0]"));
    else around(node, marked(call), marked(")"));
  }

  return {
    CallExpression(node: CallExpression): void {
      const { callee } = node;
      if (callee.type !== "MemberExpression") return;
      const name = fieldOf(callee) ?? "";
      if (WALK.has(name)) for (const each of [callee.object, ...node.arguments]) wrap(each, "walks");
      if (DRAIN_ITERATORS.has(name)) wrap(callee.object, "yields");
      if (MAKE_ITERATORS.has(name) || callee.computed) wrap(node, "yields");
    },
    NewExpression({ callee, arguments: [source] }: NewExpression): void {
      if (callee.type === "Identifier" && COLLECTIONS.has(callee.name) && source !== undefined) wrap(source, "walks");
    },
    YieldExpression({ delegate, argument }: YieldExpression): void {
      if (delegate && argument) wrap(argument, "walks");
    },
  };
}

function isOptional(node: AnyNode): boolean {
  if (node.type === "MemberExpression") return node.optional || isOptional(node.object);
  return node.type === "CallExpression" && (node.optional || isOptional(node.callee));
}

/** The built code without the calls of the wrappers, so that its functions compare equal to those of earlier builds. */
export function withoutLoopCounters(code: string): string {
  return code.replace(/\/\*\$meter_*\{\*\/[^/]*\/\*\}\*\//g, "");
}
