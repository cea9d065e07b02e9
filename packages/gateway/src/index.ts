export { bodyOf } from "./http/body.ts";
export { whyForeign } from "./http/foreign.ts";
export { openapi } from "./http/openapi.ts";
export { httpServer } from "./http/server.ts";
export { listen } from "./listen.ts";
export { redisServer } from "./redis/server.ts";
export { healthOf, Requests } from "./requests.ts";
export { clusterTime } from "./time.ts";
