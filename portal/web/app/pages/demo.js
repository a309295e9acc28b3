// The address that `carecord portal demo` prints: a choice of roles, each of which signs in with one click.

import { ROLES } from "../demo.js";
import { h } from "../dom.js";
import { actions, buttonLink, card, faint, link } from "../parts.js";
import { portal } from "../portal.js";
import { textOf } from "../sdk.js";
import { t } from "../texts.js";
import { signInByLink } from "./open.js";

/** @import { Page } from "../routes.js" */

/** @param {string} [user] @returns {Promise<Page>} */
export async function page(user) {
  const { network } = await portal();
  if (!network.demo) return { title: t("Page not found"), content: [h("p", {}, link("#/", t("Go to the home page")))] };
  if (ROLES.some((role) => role.user === user)) return signInAs(`${user}`);
  const cards = ROLES.map((role, index) =>
    card(
      role.title,
      faint(role.advice),
      actions(buttonLink(`#/demo/${role.user}`, t("Try it as {name}", { name: role.name }), { main: index === 0 })),
    ),
  );
  return {
    title: t("Try Carecord"),
    content: [
      h(
        "p",
        { class: "lead" },
        t("All people and health data here are made up. Start with Alice, and switch roles at the top of any page."),
      ),
      h("div", { class: "columns" }, cards),
    ],
  };
}

/** @param {string} user @returns {Promise<never>} */
async function signInAs(user) {
  const address = JSON.parse(textOf(await (await portal()).bytes("demo", { user })));
  const [id, secret] = address.split("/").slice(-2);
  await signInByLink(id, secret, true);
  // The reload drops what the modules remember of the previous user.
  history.replaceState(null, "", "#/");
  location.reload();
  return new Promise(() => {});
}
