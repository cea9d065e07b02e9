export { valueText } from "../notation/reader.ts";
export { formatOf } from "./entries.ts";
export { checkJepsen, type JepsenVerdict } from "./jepsen.ts";
