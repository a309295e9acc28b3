import assert from "node:assert/strict";
import { test } from "node:test";
import { suggestionsFor } from "../web/app/uploads.js";

test("a file's name becomes the title, and a photo is an image", () => {
  const cases = [
    ["Discharge_letter 2026-03-01.pdf", "application/pdf", "Discharge letter 2026-03-01", "note"],
    ["rash.jpg", "image/jpeg", "rash", "image"],
    ["IMG_0042.HEIC", "", "IMG 0042", "image"],
    ["Dose 2.5", "", "Dose 2.5", "note"],
  ];
  for (const [name, type, title, kind] of cases) assert.deepEqual(suggestionsFor({ name, type }), { title, kind });
});
