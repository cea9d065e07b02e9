import { type CliError, misuse } from "@bft/basics/cli-error";

/** `known` is a list such as `.svg or .png`. */
export function unknownExtension(flag: string, file: string, known: string): CliError {
  if (!/\.pdf$/i.test(file)) return misuse(`${flag} ${file} has no known extension; use ${known}`);
  const svg = file.replace(/pdf$/i, "svg");
  return misuse(`${flag} cannot write PDF; save ${svg}, and convert it with: rsvg-convert -f pdf -o ${file} ${svg}`);
}
