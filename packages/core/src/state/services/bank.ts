import { type OperationResult, refused, type Service, succeeded } from "../service.ts";
import type { Store } from "../store/store.ts";

const USAGE = "open <account> <amount> | balance <account> | transfer <from> <to> <amount> | total";
const PAGE = 1_000;

/** Transfers never change the total. */
export const bank: Service = { name: "bank", usage: USAGE, execute };

function execute(store: Store, operation: string): OperationResult {
  const [word, ...rest] = operation.split(" ");
  const [first = "", second = "", third = ""] = rest;
  switch (`${word}/${rest.length}`) {
    case "open/2":
      return open(store, first, amountOf(second));
    case "balance/1": {
      const balance = store.get(first);
      return balance === undefined ? refused(`there is no account ${first}`) : succeeded(balance);
    }
    case "transfer/3":
      return transfer(store, first, second, amountOf(third));
    case "total/0":
      return succeeded(String(total(store)));
    default:
      return refused(`bank has no operation "${operation.slice(0, 40)}"; expected: ${USAGE}`);
  }
}

function open(store: Store, account: string, amount: number | null): OperationResult {
  if (account === "" || amount === null) return refused("expected: open <account> <whole amount >= 0>");
  if (store.get(account) !== undefined) return refused(`account ${account} already exists`);
  store.put(account, String(amount));
  return succeeded(String(amount));
}

function transfer(store: Store, from: string, to: string, amount: number | null): OperationResult {
  if (amount === null) return refused("expected: transfer <from> <to> <whole amount >= 0>");
  const source = store.get(from);
  const target = store.get(to);
  if (source === undefined) return refused(`there is no account ${from}`);
  if (target === undefined) return refused(`there is no account ${to}`);
  if (Number(source) < amount) return refused(`account ${from} has only ${source}, not ${amount}`);
  if (from === to) return succeeded(source);
  store.put(from, String(Number(source) - amount));
  store.put(to, String(Number(target) + amount));
  return succeeded(String(Number(source) - amount));
}

function total(store: Store): number {
  let sum = 0;
  let page = store.scan("", null, PAGE);
  while (page.length > 0) {
    for (const [, balance] of page) sum += Number(balance);
    page = store.scan(`${page.at(-1)?.[0]}\0`, null, PAGE);
  }
  return sum;
}

function amountOf(text: string): number | null {
  return /^\d{1,12}$/.test(text) ? Number(text) : null;
}
