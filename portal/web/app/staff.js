// A patient gets no list of staff. The portal gives the names behind ids, and finds a person by name.

import { filled, h } from "./dom.js";
import { field, person } from "./forms.js";
import { plain } from "./search.js";
import { t } from "./texts.js";
import { Mistake, told } from "./trouble.js";

/** @import { Session } from "./session.js" */

/** How long typing must pause before the portal is asked. */
const TYPING_MS = 250;

/**
 * Nobody can be given keys before their first sign-in, so a permission would open nothing. If the lookup fails, the grant itself says why.
 * @param {Session} me @param {string} reader
 */
export async function refuseIfNotSetUp(me, reader) {
  const account = await me.contracts.identity.get(reader).catch(() => undefined);
  if (account && !account.encryptionKey)
    throw new Mistake(
      t("{name} has not finished setting up their account. Try again once they have signed in.", {
        name: me.nameOf(reader),
      }),
    );
}

/**
 * A search field and the choice that it fills; the choice is named "who" unless `name` says otherwise.
 * @param {Session} me @param {string} label @param {() => [string, string][]} people those to choose from, among the names known now
 * @param {Set<string>} [unlisted] those who are offered only if a search finds them
 */
export function staffPicker(me, label, people, unlisted = new Set(), name = "who") {
  const offered = () => people().filter(([value]) => !unlisted.has(value));
  const [chooser, status] = [person(label, name, offered()), h("p", { role: "status" })];
  const select = /** @type {HTMLSelectElement} */ (chooser.querySelector("select"));
  let [typed, timer] = ["", 0];
  const find = async (/** @type {string} */ search) => {
    // Staff always get the whole list.
    const isMatch = (/** @type {{ name: string }} */ one) =>
      me.role === "patient" || plain(one.name).includes(plain(search));
    const found = (await me.findStaff({ search })).filter(isMatch);
    for (const { id } of found) unlisted.delete(id);
    const listed = new Set(Array.from(select.options, (it) => it.value));
    select.append(...offered().flatMap(([value, text]) => (listed.has(value) ? [] : [h("option", { value }, text)])));
    const matches = people().filter(([value]) => found.some(({ id }) => value.includes(id)));
    if (search !== typed) return;
    status.textContent = matches.length
      ? t("Found: {names}", { names: matches.map(([, text]) => text).join(", ") })
      : t("No match. Try the full name.");
  };
  const input = (/** @type {Event} */ event) => {
    typed = /** @type {HTMLInputElement} */ (event.target).value.trim();
    clearTimeout(timer);
    status.textContent = "";
    if (typed) timer = window.setTimeout(() => find(typed).catch((error) => filled(status, told(error))), TYPING_MS);
  };
  const help = me.role === "patient" ? t("Type a whole first or last name, then select the person below.") : undefined;
  return [field(t("Search by name"), "search", { type: "search", required: false, input }, help), status, chooser];
}
