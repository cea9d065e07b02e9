const AIRPLAY_PORTS = [5000, 7000];

/** A remark to append to "this port is in use", if the system itself is the likely user. */
export function usualOwnerOf(port: number, platform: string = process.platform): string {
  if (platform !== "darwin" || !AIRPLAY_PORTS.includes(port)) return "";
  return " (on macOS, usually AirPlay Receiver, which you can turn off in System Settings)";
}
