export { passageKey } from "./lies.ts";
export * from "./model.ts";
export { pictureOfPair, type SecondRun } from "./pair.ts";
export { layoutsFor, pictureOfRun } from "./picture.ts";
