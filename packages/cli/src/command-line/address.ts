import { isIPv4, isIPv6 } from "node:net";
import { misuse } from "@bft/basics/cli-error";
import { isLoopback } from "@bft/replica";

export interface Address {
  readonly host: string;
  readonly port: number;
}

const NAME = /^(?=.{1,253}$)[a-z0-9_](?:[\w-]*[a-z0-9_])?(?:\.[a-z0-9_](?:[\w-]*[a-z0-9_])?)*$/i;

/**
 * Reads `name`, `name:port`, an IP address, `10.0.0.1:port` or `[fd00::1]:port`.
 * If `port` is null, the text must have a port.
 */
export function addressOf(text: string, port: number | null, what: string): Address {
  const [, inBrackets, plain, digits] = /^(?:\[(.+)\]|([^:]*))(?::(\d+))?$/.exec(text) ?? [];
  const host = (inBrackets ?? plain ?? text).toLowerCase();
  const isNameOrIPv4 = /^[\d.]+$/.test(host) ? isIPv4(host) : NAME.test(host);
  const isHost = isIPv6(host) || (inBrackets === undefined && isNameOrIPv4);
  const example = port === null ? "node1:7000 or [fd00::1]:7000" : "node1, node1:7000 or [fd00::1]:7000";
  if (!isHost) throw misuse(`${what}: "${text}" is not an address; write something like ${example}`);
  const given = digits === undefined ? port : Number(digits);
  if (given === null) throw misuse(`${what}: "${text}" has no port; write something like ${example}`);
  if (given < 1 || given > 65_535) throw misuse(`${what}: port ${given} does not exist; choose one from 1 to 65535`);
  return { host, port: given };
}

/** @param command the command that the error suggests with a token, such as `gateway --host 0.0.0.0` */
export function requireToken(host: string, token: string | null, command: string): void {
  if (token !== null || isLoopback(host)) return;
  throw misuse(`other hosts can reach ${host}, so a token is needed; write: BFT_TOKEN=<secret> bft ${command} …`);
}
