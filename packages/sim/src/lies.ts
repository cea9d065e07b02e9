export { Random } from "./base/random.js";
export { CLIENT_BEHAVIOURS, createClientBehaviour, THIEF } from "./lies/clients.js";
export { lieOf, readLiesWith } from "./lies/custom-lie.js";
export type { BehaviourInfo, LiarContext } from "./lies/lie.js";
export { behaviourOf, behavioursOf } from "./protocols/registry.js";
