// Sharing with somebody who has no account.

import { chartOf, isDocument, titleOf } from "../../chart.js";
import { h } from "../../dom.js";
import { box, button, choice, countField, field, form } from "../../forms.js";
import { actions, card, faint, row, rows, tag } from "../../parts.js";
import { qrImage } from "../../qr.js";
import { qr, SHARED_BYTES_MAX, shareByLink } from "../../sdk/links.js";
import { go } from "../../shell.js";
import { apart, moment, t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Typed } from "../../forms.js" */
/** @import { LinksLink } from "../../model.js" */
/** @import { Listed } from "../../sdk.js" */
/** @import { Session } from "../../session.js" */

const RECORDS_MAX = 20;
/** The newest ones are offered here; an older one on its own page. */
const OFFERED = 50;

/** The link that was just made; it is shown once. @type {string | undefined} */
let fresh;

/** @param {Session} me @param {string} [chosen] a record */
export async function page(me, chosen) {
  const [links, chart] = await Promise.all([me.contracts.links.mine(), chartOf(me, me.id)]);
  const titles = new Map(chart.map((it) => [it.id, titleOf(it)]));
  const shareable = chart.filter((it) => isDocument(it) && !it.hidden && it.status === "active");
  const [made, offered] = [fresh, shareable.filter((it, at) => at < OFFERED || it.id === chosen)];
  fresh = undefined;
  return {
    title: t("Share by a link"),
    content: [
      made && shown(made),
      card(
        t("Your links"),
        rows(
          links.sort((a, b) => b.until - a.until),
          (it) => linkRow(me, it, titles),
          t("There are none."),
        ),
      ),
      card(t("A new link"), offered.length ? making(me, offered, chosen) : faint(t("There are no records yet."))),
    ],
  };
}

/** @param {string} link */
function shown(link) {
  const [modules, copied] = [qr(link, "M"), h("p", { class: "notice", role: "status" })];
  const copy = async () => {
    await navigator.clipboard.writeText(link);
    copied.textContent = t("Copied.");
  };
  return card(
    t("Your new link"),
    faint(t("It is shown this once. Tell the passcode by another way than the link.")),
    modules && qrImage(modules, t("QR code of the link")),
    h("p", {}, h("code", {}, link)),
    actions(button(t("Copy the link"), copy, { main: true })),
    copied,
  );
}

/** @param {Session} me @param {LinksLink} link @param {Map<string, string>} titles */
function linkRow(me, { id, records, status, until, openings }, titles) {
  const isEnded = status === "ended";
  const end = () =>
    me.contracts.links.revoke(id).then(() => go(t("Ended. What was read before cannot be taken back.")));
  return row(
    records.map((it) => apart(titles.get(it) ?? t("An erased record"))).join(", "),
    isEnded ? [] : [t("until {day}", { day: moment(until) }), t("openings left: {count}", { count: openings })],
    status === "paused" && tag(t("Paused: a record is hidden")),
    isEnded ? tag(t("Ended")) : button(t("End it"), end),
  );
}

/** @param {Session} me @param {Listed[]} offered @param {string} [chosen] */
function making(me, offered, chosen) {
  const spans = /** @type {[string, string][]} */ ([
    ["1", t("A day")],
    ["7", t("A week")],
    ["30", t("A month")],
    ["365", t("A year")],
  ]);
  const fields = [
    h(
      "fieldset",
      { class: "stack" },
      h("legend", {}, t("What it shows")),
      offered.map((it) => box(apart(titleOf(it)), it.id, it.id === chosen)),
    ),
    choice(t("For how long"), "days", spans, "7"),
    countField(t("How often it opens"), "openings", 3, 1, 100),
    field(
      t("Passcode"),
      "passcode",
      { required: false, minlength: 4, maxlength: 100 },
      t("Without one, whoever gets hold of the link can read."),
    ),
  ];
  return form(fields, t("Make the link"), (typed) =>
    share(
      me,
      offered.filter((it) => typed.has(it.id)),
      typed,
    ),
  );
}

/** @param {Session} me @param {Listed[]} records @param {Typed} typed */
async function share(me, records, { text }) {
  if (
    !records.length ||
    records.length > RECORDS_MAX ||
    records.reduce((sum, it) => sum + it.size, 0) > SHARED_BYTES_MAX
  )
    throw new Mistake(
      t("Choose 1 to {count} records, of {size} MB together at most.", {
        count: RECORDS_MAX,
        size: SHARED_BYTES_MAX >> 20,
      }),
    );
  const terms = {
    until: me.now() + 86_400 * Number(text("days")),
    openings: Number(text("openings")),
    passcode: text("passcode"),
  };
  fresh = (await shareByLink(me.person, me.portal, records, terms)).link;
  go();
}
