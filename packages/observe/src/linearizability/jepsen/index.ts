export { valueText } from "../notation/reader.js";
export { formatOf } from "./entries.js";
export { checkJepsen, type JepsenVerdict } from "./jepsen.js";
