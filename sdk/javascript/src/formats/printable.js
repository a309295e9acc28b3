// Keeps other people's text from controlling a terminal or reordering a line.
// sdk/client/vectors/untrusted.json holds Rust's `output/printable.rs` to the same results.

/** A name or a title as one line, with a space for each control character and direction mark. @param {string} text */
export const printableLine = (text) => text.replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, " ");
