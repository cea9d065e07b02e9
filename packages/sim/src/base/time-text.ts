/** A span of simulated time, such as `750 ms` or `4 min`. */
export function timeText(ms: number): string {
  const units = [
    ["years", 31_557_600_000],
    ["days", 86_400_000],
    ["h", 3_600_000],
    ["min", 60_000],
    ["s", 1_000],
  ] as const;
  const [unit, size] = units.find(([, each]) => ms >= 2 * each) ?? ["ms", 1];
  return `${Math.round(ms / size)} ${unit}`;
}
