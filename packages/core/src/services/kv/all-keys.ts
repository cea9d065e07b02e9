import { succeeded } from "../../service.js";
import type { Store } from "../../store/store.js";
import { splitOnce } from "../../wire/text.js";
import { setDeadline, visibleFrom } from "./deadlines.js";
import { type Operation, wrongUse } from "./operation.js";

const PAGE = 16;
/** `keys` and `clear` stop once only this many steps are left, so that the request's other operations can still run. */
const STEPS_LEFT = 500_000;
/** Approximate limits: the total length of the names that `keys` returns, and the number of keys that `clear` deletes. */
const NAMES_LENGTH_MAX = 30_000;
const CLEARED_MAX = 500;

/** The next page begins after the key `next`. Null means that there are no more keys. */
export type KeysPage = Readonly<{ keys: readonly string[]; next: string | null }>;

export const KEYS: readonly Operation[] = [
  {
    usage: "keys <limit> <after>",
    run(store, rest, { steps }) {
      const [limit = "", after] = splitOnce(rest);
      const most = Number(limit);
      if (!/^[1-9]\d{0,8}$/.test(limit)) return wrongUse("keys <limit> <after>", rest);
      const names: string[] = [];
      let length = 0;
      const nextPage = (count: number) => visibleFrom(store, behind(names.at(-1) ?? after), count);
      while (names.length < most && length < NAMES_LENGTH_MAX) {
        if (names.length > 0 && steps.left < STEPS_LEFT) break;
        const page = nextPage(Math.min(PAGE, most - names.length));
        if (page.length === 0) break;
        for (const [key] of page) length += key.length;
        names.push(...page.map(([key]) => key));
      }
      const next = nextPage(1).length === 0 ? null : names.at(-1);
      return succeeded(JSON.stringify({ keys: names, next }));
    },
  },
  {
    usage: "clear <after>",
    run(store, rest, { steps }) {
      let last = rest === "" ? undefined : rest;
      for (let cleared = 0; cleared < CLEARED_MAX && (cleared === 0 || steps.left > STEPS_LEFT); cleared += PAGE) {
        const page = visibleFrom(store, behind(last), PAGE);
        if (page.length === 0) return succeeded(null);
        removeAll(store, page);
        last = page.at(-1)?.[0];
      }
      return succeeded(last ?? null);
    },
  },
  {
    // Deletes all keys, or none if the request runs out of steps.
    usage: "empty",
    run(store) {
      for (let page = visibleFrom(store, "", PAGE); page.length > 0; page = visibleFrom(store, "", PAGE)) removeAll(store, page);
      return succeeded("ok");
    },
  },
];

function removeAll(store: Store, entries: ReturnType<typeof visibleFrom>): void {
  for (const [key] of entries) {
    store.delete(key);
    setDeadline(store, key, null);
  }
}

function behind(key: string | undefined): string {
  return key === undefined ? "" : `${key}\0`;
}
