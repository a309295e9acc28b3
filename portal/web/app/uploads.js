// Fills in the form that adds a document from the chosen file. What the user has entered stays.

/** Many systems report no media type for these. */
const UNTYPED_PHOTO = /\.hei[cf]$/i;

/** @param {Pick<File, "name" | "type">} file */
export function suggestionsFor({ name, type }) {
  const stem = name.replace(/\.[a-z]\w{1,5}$/i, "");
  const title = stem.replace(/[_\s\p{Cc}]+/gu, " ").trim();
  return { title, kind: type.startsWith("image/") || UNTYPED_PHOTO.test(name) ? "image" : "note" };
}

/** @param {HTMLFormElement} form with the fields `file`, `title` and `kind` */
export function prefilledFromFile(form) {
  const control = (/** @type {string} */ name) => /** @type {HTMLInputElement} */ (form.elements.namedItem(name));
  /** @type {Set<string>} */
  const edited = new Set();
  form.addEventListener("input", ({ target }) => edited.add(/** @type {HTMLInputElement} */ (target).name));
  control("file").addEventListener("change", () => {
    const file = control("file").files?.[0];
    if (!file) return;
    for (const [name, value] of Object.entries(suggestionsFor(file)))
      if (!edited.has(name) || !control(name).value) control(name).value = value;
  });
  return form;
}
