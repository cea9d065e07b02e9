export { passageKey } from "./lies.js";
export * from "./model.js";
export { pictureOfPair, type SecondRun } from "./pair.js";
export { layoutsFor, pictureOfRun } from "./picture.js";
