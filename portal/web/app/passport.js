// Displays and verifies a health credential. The trust list is cached with the pages, so this works offline.

import { dayOrText, describeFact } from "./credential-facts.js";
import { h } from "./dom.js";
import { fileField, fileText, lines } from "./forms.js";
import { callout, facts, faint, row, rows, tag } from "./parts.js";
import { qrImage, scanned } from "./qr.js";
import { qrCodesOf, Trust, verifyPassports } from "./sdk/passports.js";
import { apart, day, moment, t } from "./texts.js";
import { Mistake, told } from "./trouble.js";

/** @import { Child } from "./dom.js" */
/** @import { Typed } from "./forms.js" */
/** @import { Json } from "./sdk.js" */
/** @import { Verified } from "./sdk/passports.js" */

/** Where this browser keeps a list that its user has added. */
export const OWN_LIST = "trust-list";

/** The consortium's issuers, and those of the user's own list. */
export async function trust() {
  const listed = await fetch("/trust-list.json").then(
    (it) => (it.ok ? it.text() : undefined),
    () => undefined,
  );
  const lists = [listed, localStorage.getItem(OWN_LIST)].flatMap((it) => it ?? []);
  if (!lists.length)
    throw new Mistake(t("The list of trusted issuers could not be loaded. Go online and open this page again."));
  return new Trust(...lists);
}

/** @param {string} written @returns {Promise<Child[]>} */
export async function verdictOn(written) {
  try {
    const trusted = await trust();
    const age = trusted.made && faint(t("Revocation list last updated {time}.", { time: moment(trusted.made) }));
    return [...(await verifyPassports(written, trusted)).flatMap(genuine), age || undefined];
  } catch (error) {
    return [callout("danger", told(error))];
  }
}

/** @param {string} written @returns {Promise<Child>} */
export const passportOf = async (written) =>
  h(
    "div",
    { class: "stack" },
    qrCodesOf(written).map((it) =>
      it
        ? qrImage(it, t("QR code of the credential"))
        : faint(t("This credential is too large for a QR code. Share the file instead.")),
    ),
    ...(await verdictOn(written)),
  );

export const passportFields = () => [
  lines(t("Text from the QR code"), "code", { required: false, spellcheck: "false" }),
  fileField(t("Or a credential file or photo"), "passport", false),
];

/** The credential entered in `passportFields`. @param {Typed} typed */
export async function passportIn(typed) {
  const [file, code] = [typed.file("passport"), typed.text("code")];
  if (!file === !code) throw new Mistake(t("Either paste the text from the QR code or choose a file, but not both."));
  if (!file?.type.startsWith("image/")) return code || fileText(typed, "passport");
  const found = await scanned(file);
  if (!found)
    throw new Mistake(t("No QR code could be read from this image. Scan it with your camera app and paste the text."));
  return found;
}

/** @param {Verified} passport */
const genuine = ({ issuer, holder, issued, expires, facts: resources, remarks }) => [
  callout("good", t("Verified: issued by {issuer}. Check the name and date of birth against a photo ID.", { issuer })),
  facts([
    [t("Name"), `${holder.given} ${holder.family}`.trim()],
    [t("Date of birth"), dayOrText(holder.birthDate)],
    [t("Issued"), day(new Date(1000 * issued).toISOString().slice(0, 10))],
    [t("Valid until"), expires ? day(expires) : undefined],
    [t("Technical notes"), remarks.length > 0 && h("span", { lang: "en" }, remarks.join("; "))],
  ]),
  rows(resources, factRow, t("This credential contains no vaccinations or test results.")),
  sourceData(resources.filter((it) => !describeFact(it).isComplete)),
];

/** @param {Json} resource */
function factRow(resource) {
  const { kind, name, date, value, details, states, isComplete } = describeFact(resource);
  return row(
    h("strong", {}, h("bdi", {}, name || kind), value && [": ", h("bdi", {}, value)]),
    [name && kind, date, ...details].map(apart),
    states.map((it) => tag(it, "warn")),
    !isComplete && tag(t("Not shown in full: see source data"), "warn"),
  );
}

/** @param {Json[]} resources */
const sourceData = (resources) =>
  resources.length > 0 &&
  h("details", {}, h("summary", {}, t("Source data")), h("pre", {}, JSON.stringify(resources, null, 2)));
