// Scanning a patient's card with the camera, in browsers that can read QR codes.

import { h } from "../dom.js";
import { button } from "../forms.js";
import { actions } from "../parts.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { accountIn } from "./matching.js";

const FRAME_MS = 150;
/** The camera is switched off after this long without a card. */
const SCAN_MS = 60_000;

/** Nothing if the browser cannot scan. @param {(card: string) => unknown} onCard */
export function scanButton(onCard) {
  if (!("BarcodeDetector" in window && navigator.mediaDevices)) return undefined;
  return button(t("Scan with camera"), async () => {
    const card = await scan();
    if (card) await onCard(card);
  });
}

async function scan() {
  const stream = await navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment" } }).catch(() => {
    throw new Mistake(t("The camera is not available. Allow camera access for this site, or type the code."));
  });
  const video = Object.assign(h("video", { playsinline: true }), { srcObject: stream, muted: true });
  const title = t("Hold the QR card up to the camera");
  const cancel = h("button", { type: "button", click: () => dialog.close() }, t("Cancel"));
  /** @type {HTMLDialogElement} */
  const dialog = h(
    "dialog",
    { class: "card scanner", "aria-label": title },
    h("h2", {}, title),
    video,
    actions(cancel),
  );
  try {
    document.querySelector("main")?.append(dialog);
    dialog.showModal();
    await video.play();
    return await cardIn(video, () => dialog.open && dialog.isConnected);
  } finally {
    for (const track of stream.getTracks()) track.stop();
    dialog.close();
    dialog.remove();
  }
}

/** @param {HTMLVideoElement} video @param {() => boolean} isWanted */
async function cardIn(video, isWanted) {
  const [detector, end] = [new (Object(window).BarcodeDetector)({ formats: ["qr_code"] }), Date.now() + SCAN_MS];
  while (isWanted()) {
    /** @type {{ rawValue: string }[]} */
    const codes = await detector.detect(video);
    const cards = codes.map((it) => it.rawValue).filter(accountIn);
    // With two cards in view, either could be the wrong patient's.
    if (cards.length === 1) return cards[0];
    if (Date.now() > end) throw new Mistake(t("No patient card was recognised."));
    await new Promise((next) => setTimeout(next, FRAME_MS));
  }
  return undefined;
}
