export { bodyOf } from "./http/body.js";
export { whyForeign } from "./http/foreign.js";
export { openapi } from "./http/openapi.js";
export { httpServer } from "./http/server.js";
export { listen } from "./listen.js";
export { redisServer } from "./redis/server.js";
export { healthOf, Requests } from "./requests.js";
export { clusterTime } from "./time.js";
