import { addProtocol } from "@bft/core/protocols";
import page from "../../src/protocols/one-file/pbft.ts";

/** The name of PBFT on one page in these tests. */
export const PAGE = "./pbft-page.js";
addProtocol(PAGE, page);
