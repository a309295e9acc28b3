// A QR code on the page: black on white whatever the page's colours, as scanners want it.

const QUIET = 4;

/** @param {boolean[][]} modules @param {string} label */
export function qrImage(modules, label) {
  const side = modules.length + 2 * QUIET;
  const d = modules
    .flatMap((row, y) => row.flatMap((dark, x) => (dark ? `M${x + QUIET} ${y + QUIET}h1v1h-1z` : [])))
    .join("");
  const image = svg("svg", { class: "qr", role: "img", "aria-label": label, viewBox: `0 0 ${side} ${side}` });
  image.append(svg("path", { d }));
  return image;
}

/** The codes in a picture, where the browser can find them. @param {File} picture @returns {Promise<string | undefined>} */
export async function scanned(picture) {
  const { BarcodeDetector } = Object(window);
  if (!BarcodeDetector) return undefined;
  /** @type {{ rawValue: string }[]} */
  const found = await new BarcodeDetector({ formats: ["qr_code"] }).detect(await createImageBitmap(picture));
  return found.map((it) => it.rawValue).join("\n");
}

/** @param {string} tag @param {Record<string, string>} attributes */
function svg(tag, attributes) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  return element;
}
