import type { OutgoingFilter } from "@bft/net";
import * as v from "valibot";

const ROUND_TRIP_MS_MAX = 10_000;
const REGIONS_MAX = 256;
const roundTrip = v.pipe(v.number(), v.minValue(0), v.maxValue(ROUND_TRIP_MS_MAX));

/** Delays messages on one machine as if the replicas and clients were spread over these regions. */
export const regionsSchema = v.pipe(
  v.strictObject({ names: v.array(v.string()), roundTripMs: v.array(v.array(roundTrip)) }),
  v.check(
    ({ names: { length }, roundTripMs: table }) =>
      length > 0 && length <= REGIONS_MAX && table.length === length && table.every((row) => row.length === length),
    "there must be one round trip from each region to each region",
  ),
);
type Regions = v.InferOutput<typeof regionsSchema>;

/** Clients' requests are not delayed, so each answer to a client is delayed by the whole round trip. */
export function withDistance({ names, roundTripMs }: Regions, self: number, filter: OutgoingFilter): OutgoingFilter {
  return (to, frame, deliver) => {
    const bothWays = roundTripMs[self % names.length]?.[to.id % names.length] ?? 0;
    const delayMs = Math.round(to.role === "client" ? bothWays : bothWays / 2);
    // Timers with equal delays fire in order, so messages keep their order.
    filter(to, frame, delayMs === 0 ? deliver : () => void setTimeout(deliver, delayMs));
  };
}
