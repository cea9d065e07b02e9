import { tokenCheck } from "@bft/replica";

/** Matches the loopback names and addresses, which can only mean this machine. */
const LOOPBACK = /^(?:(?:[\w-]+\.)*localhost\.?|127(?:\.\d{1,3}){3}|\[::1\])$/i;

export class Access {
  readonly #isToken: ReturnType<typeof tokenCheck> | null;

  /** @param isOpen whether other machines can reach the gateway */
  constructor(token: string | null, isOpen: boolean) {
    if (token === null && isOpen) throw new RangeError("a gateway that other machines can reach needs a token");
    this.#isToken = token === null ? null : tokenCheck(token);
  }

  get needsToken(): boolean {
    return this.#isToken !== null;
  }

  isToken(token: string | Uint8Array): boolean {
    return this.#isToken?.(token) ?? false;
  }

  /**
   * Returns why the request is rejected, or null if it is allowed. Requests from other sites' pages are rejected, because a user
   * on this machine might have such a page open. Such a site can make its domain name point to 127.0.0.1, but the browser still
   * sends the domain name in the Host and Origin headers. Any port is allowed, because the port might belong to an SSH tunnel.
   */
  whyForeign(host: string | undefined, origin: string | undefined): string | null {
    // A request without a Host header counts as local, because browsers always send that header.
    const name = host?.replace(/:\d*$/, "") ?? "localhost";
    if (!LOOPBACK.test(name)) return `this gateway answers requests for localhost, not for ${name}`;
    if (origin === undefined || [`http://${host}`, `https://${host}`].some((own) => isSame(own, origin))) return null;
    return `requests from pages of ${origin} are refused`;
  }
}

/** Compares two origins, ignoring case and default ports. */
function isSame(a: string, b: string): boolean {
  return URL.canParse(a) && URL.canParse(b) && new URL(a).origin === new URL(b).origin;
}
