import { readFileSync } from "node:fs";
import { crc32 } from "node:zlib";
import { bundled } from "../command-line/bundled.ts";
import { unpacked } from "../command-line/unpacked.ts";
import { MM_PER_INCH } from "./size.ts";

/** Enough for a printed line drawing. */
const PIXELS_PER_INCH = 600;
const PIXELS_PER_METRE = Math.round((PIXELS_PER_INCH / MM_PER_INCH) * 1000);

let isReady = false;

export async function pngOf(svg: string, widthMm: number): Promise<Uint8Array> {
  const read = (name: string) => readFileSync(bundled(`png/${name}`));
  const { initWasm, Resvg } = await import("@resvg/resvg-wasm");
  if (!isReady) await initWasm(unpacked("png/resvg.wasm"));
  isReady = true;
  const image = new Resvg(svg, {
    fitTo: { mode: "width", value: Math.round((widthMm / MM_PER_INCH) * PIXELS_PER_INCH) },
    font: { fontBuffers: [read("regular.woff2"), read("bold.woff2")], defaultFontFamily: "Arimo", sansSerifFamily: "Arimo" },
  });
  return withSize(Buffer.from(image.render().asPng()));
}

/** A PNG file's signature and first chunk. */
const HEADER_BYTES = 33;

/** Inserts a chunk that says how large the picture is in print (PNG specification, pHYs). */
function withSize(png: Buffer): Buffer {
  const chunk = Buffer.alloc(21);
  chunk.writeUInt32BE(9, 0);
  chunk.write("pHYs", 4, "latin1");
  chunk.writeUInt32BE(PIXELS_PER_METRE, 8);
  chunk.writeUInt32BE(PIXELS_PER_METRE, 12);
  chunk.writeUInt8(1, 16);
  chunk.writeUInt32BE(crc32(chunk.subarray(4, 17)), 17);
  return Buffer.concat([png.subarray(0, HEADER_BYTES), chunk, png.subarray(HEADER_BYTES)]);
}
