import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { extensionOf, safeFileName } from "../src/formats/file-names.js";
import { printableLine } from "../src/formats/printable.js";

const vectors = JSON.parse(readFileSync(new URL("../../client/vectors/untrusted.json", import.meta.url), "utf8"));
const bytes = (head) => Buffer.from(head, "latin1");

test("a printable line is the same as in Rust", () => {
  for (const { text, printable } of vectors.lines) assert.equal(printableLine(text), printable);
});

test("a file's extension is the same as in Rust", () => {
  for (const { head, extension } of vectors.files) assert.equal(extensionOf(bytes(head)), extension, head);
});

test("an author's file name cannot make a file a page or a program", () => {
  for (const [name, head, expected] of [
    ["letter.html", "<html><script>", "letter.html.txt"],
    ["drawing.svg", "<svg>", "drawing.svg.txt"],
    ["letter.html", "%PDF-<script>", "letter.html.pdf"],
    ["letter.hta", "\0<script>", "letter.hta.bin"],
    ["scan\u202efdp.exe", "MZ\0", "scan fdp.exe.bin"],
    ["../../.profile", "rm", "profile.txt"],
    ["report.docm", "PK\x03\x04", "report.docm.zip"],
    [`${"a".repeat(300)}.html`, "<p>", `${"a".repeat(60)}.txt`],
    ["", "", "file.txt"],
  ])
    assert.equal(safeFileName(name, bytes(head)), expected);
});

test("an ordinary file keeps its name", () => {
  for (const [name, head] of [
    ["Röntgen 2026.pdf", "%PDF"],
    ["rash.jpeg", "\xff\xd8\xff"],
    ["report.docx", "PK\x03\x04"],
    ["cough.m4a", "\0\0\0 ftypM4A"],
    ["card.smart-health-card", "{"],
  ])
    assert.equal(safeFileName(name, bytes(head)), name);
});
