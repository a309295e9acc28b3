// The pages of a chart, and what none of them may show.

export const RAW =
  /[0-9a-f]{8}-[0-9a-f]{4}-|\b[0-9a-f]{30,}\b|urn:\w+|[A-Za-z0-9+/]{60,}|\b(Patient|Encounter|Observation|Practitioner|Condition)\/[\w-]*\d|\b[12](\.\d+){6,}/g;
export const PAGES = [
  "",
  "/medications",
  "/allergies",
  "/conditions",
  "/results",
  "/immunisations",
  "/notes",
  "/other",
];

/** In the page: extends every list and unfolds everything, except source data and attached files. */
export async function unfoldAll() {
  const closed = () => [
    ...[...document.querySelectorAll("main details:not([open]) > summary")].filter(
      (it) => !/^(Source data|Open “)/.test(it.textContent),
    ),
    ...[...document.querySelectorAll("main button")].filter((it) => it.textContent.startsWith("Show more")),
  ];
  while (closed().length) {
    for (const it of closed()) it.click();
    await new Promise((later) => setTimeout(later, 30));
  }
}
