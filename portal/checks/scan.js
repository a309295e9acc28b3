// Reads a QR code with a third-party decoder.

import { Jimp } from "jimp";
import jsQR from "jsqr";

/** Nothing, of a picture in which no code is found. */
export async function scan(picture) {
  const { bitmap } = await Jimp.read(picture).catch(() => ({}));
  return (bitmap && jsQR(bitmap.data, bitmap.width, bitmap.height)?.data) ?? "";
}
