import { refused, type Service, succeeded } from "../service.ts";

const KEY = "count";

/** The count shows whether any operation was executed twice. */
export const counter: Service = {
  name: "counter",
  usage: "get | add <integer>",
  execute(store, operation) {
    const count = Number(store.get(KEY) ?? "0");
    if (operation === "get") return succeeded(String(count));
    const amount = /^add (-?\d{1,15})$/.exec(operation)?.[1];
    if (amount === undefined) return refused(`counter has no operation "${operation.slice(0, 40)}"; expected: ${counter.usage}`);
    const sum = count + Number(amount);
    if (!Number.isSafeInteger(sum)) return refused(`${count} + ${amount} is too large for the counter`);
    store.put(KEY, String(sum));
    return succeeded(String(sum));
  },
};
