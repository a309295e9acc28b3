// Who may read: each permission as one sentence, and a new one with what it would open.

import { isBlockOn } from "../../../../../sdk/javascript/src/health/consent.js";
import { chartOf, isDocument } from "../../chart.js";
import { circlesOf } from "../../circles.js";
import { filled, h } from "../../dom.js";
import { box, button, choice, form, typedIn } from "../../forms.js";
import { given } from "../../grant.js";
import { entriesBetween } from "../../log-pages.js";
import { card, deferred, faint, folded, onDemand, row, tiles } from "../../parts.js";
import { ended, inactiveAmong, inForce, permissionList } from "../../permissions.js";
import { all, randomId } from "../../sdk.js";
import { go } from "../../shell.js";
import { refuseIfNotSetUp, staffPicker } from "../../staff.js";
import { syncAccounts } from "../../sync-accounts.js";
import { day, t } from "../../texts.js";
import { downtimeCopies } from "./downtime-copies.js";
import { emergencySetting } from "./emergency-setting.js";

/** @import { Typed } from "../../forms.js" */
/** @import { Grant, Verb } from "../../model.js" */
/** @import { Listed } from "../../sdk.js" */
/** @import { Session } from "../../session.js" */

const DAY_SECONDS = 86_400;
const MANDATE_DAYS = 30;
/** The contract's limit. */
const MANDATE_DAYS_MAX = 366;
/** Lets the page load first. */
const DELIVERY_DELAY_MS = 2_000;

/** @param {Session} me */
export async function page(me) {
  const [grants, chart, writers] = await Promise.all([
    all(me.person.agreed.consent.listMine),
    chartOf(me, me.id),
    writing(me),
  ]);
  const lasting = inForce(me, grants);
  const [systems, inactive] = await Promise.all([syncAccounts(me, chart, grants), inactiveAmong(me, lasting)]);
  // Readers get the keys that they lack. After a failure, the next visit or sign-in tries again.
  setTimeout(() => location.hash === "#/sharing" && me.person.records.deliverKeys().catch(() => {}), DELIVERY_DELAY_MS);
  return {
    title: t("Sharing"),
    content: [
      tiles([
        ["#/activity", "eye", t("Who looked")],
        ["#/privacy", "hidden", t("Hide by subject")],
        ["#/links", "link", t("Share by link")],
        ["#/family", "people", t("Invite a carer")],
        ["#/card", "qr", t("Patient card")],
      ]),
      card(
        t("Who has access"),
        permissionList(me, lasting, inactive, endingOf(me), t("You are not sharing your chart with anyone.")),
        deferred(mandateRows(me).then((shown) => shown.length > 0 && h("ul", { class: "rows" }, shown))),
        lasting.some((it) => it.effect === "permit") &&
          faint(t("Revoking access also stops that person from adding records and sending you messages.")),
      ),
      deferred(downtimeCopies(me)),
      card(t("Share with a clinician"), granting(me, chart.filter(isDocument), lasting, systems.union(inactive))),
      folded(t("Block a clinician"), shuttingOut(me)),
      onDemand(t("Emergency access"), () => deferred(emergencySetting(me)), "card"),
      folded(t("Let a hospital add records"), writers),
      folded(t("Let an auditor see who looked"), mandating(me)),
    ],
  };
}

/** @param {Session} me @returns {import("../../permissions.js").Ending} */
const endingOf = (me) => ({
  endAccess: (id) => me.person.consent.endAccess(id, circlesOf(me)),
  revoke: (grant) => me.person.consent.revoke(grant),
});

/** Also for a clinician of the own hospital, who needs no permission to file records. @param {Session} me */
const shuttingOut = (me) =>
  form(
    [
      ...staffPicker(me, t("Clinician"), () => me.staff("practitioner")),
      faint(
        t("They will not be able to read your chart, add to it or message you. Emergency access is still possible."),
      ),
    ],
    t("Block clinician"),
    (typed) => me.person.consent.endAccess(typed.text("who"), circlesOf(me)).then(() => go(ended())),
  );

/** The ledger lists no mandates for who gave them, but the trail has them. @param {Session} me */
async function mandateRows(me) {
  const trail = await entriesBetween(me, me.now() - MANDATE_DAYS_MAX * DAY_SECONDS);
  const ended = new Set(trail.filter((it) => it.kind === "endMandate").map((it) => it.object));
  const end = (/** @type {string} */ id) => me.contracts.audit.endMandate(id).then(() => go(t("Done.")));
  return trail
    .filter((it) => it.kind === "mandate" && !ended.has(it.object))
    .map(({ at, object }) =>
      row(
        t("On {day} you let an auditor see who looked", { day: day(at) }),
        [],
        button(t("Revoke"), () => end(object)),
      ),
    );
}

/** @param {Session} me @param {Listed[]} documents @param {Grant[]} lasting @param {Set<string>} unlisted */
function granting(me, documents, lasting, unlisted) {
  const hidden = documents.filter((it) => it.hidden || it.status !== "active").length;
  const preview = h("p", { class: "notice", role: "status" });
  const untilOf = (/** @type {Typed} */ typed) => me.now() + DAY_SECONDS * Number(typed.text("days"));
  const fields = [
    ...staffPicker(me, t("Clinician"), () => me.staff("practitioner"), unlisted),
    choice(
      t("Duration"),
      "days",
      [
        ["7", t("One week")],
        ["30", t("One month")],
        ["365", t("One year")],
      ],
      "30",
    ),
    box(t("They may add records and message me"), "writes", true),
    faint(t("Clinicians at your own hospital can always add records, unless you block them.")),
    box(t("They may refer me to a colleague"), "refers"),
    preview,
  ];
  const whole = form(fields, t("Give access"), async (typed) => {
    /** @type {Verb[]} */
    const verbs = ["read"];
    if (typed.has("writes")) verbs.push("submit");
    if (typed.has("refers")) verbs.push("forward");
    const subject = typed.text("who");
    await refuseIfNotSetUp(me, subject);
    const { keyless } = await me.person.consent.give({
      grantee: { subject },
      verbs,
      purposes: ["TREAT"],
      until: untilOf(typed),
      delegate: typed.has("refers") ? 1 : undefined,
    });
    go(given(keyless));
  });
  const show = () => {
    const values = {
      name: me.nameOf(typedIn(whole).text("who")),
      day: day(untilOf(typedIn(whole))),
      open: documents.length - hidden,
      hidden,
    };
    filled(
      preview,
      typedIn(whole).text("who") &&
        t(
          "Until {day}, {name} can read your name, your messages, {open} of your records and all new ones. Records that stay hidden: {hidden}.",
          values,
        ),
      lasting.some((it) => isBlockOn(it, typedIn(whole).text("who"))) &&
        h(
          "strong",
          {},
          ` ${t("You blocked this person earlier. Giving access lifts that block, even after the access has ended.")}`,
        ),
    );
  };
  whole.addEventListener("change", show);
  return whole;
}

/** @param {Session} me */
async function writing(me) {
  const hospitals = (await me.contracts.identity.orgs()).filter((it) => it.kind === "hospital");
  const fields = [
    choice(
      t("Hospital"),
      "hospital",
      hospitals.map(({ msp }) => [msp, me.organisation(msp)]),
      me.person.org,
    ),
    faint(t("Its clinicians and its record system can then add to your chart. This does not let them read it.")),
  ];
  return form(fields, t("Connect the hospital"), async (typed) => {
    await me.contracts.records.grantWrite(randomId(), typed.text("hospital"));
    go(t("Done."));
  });
}

/** @param {Session} me */
const mandating = (me) =>
  form(
    [
      ...staffPicker(me, t("Auditor"), () => me.staff("auditor")),
      faint(t("For one month, the auditor can see your access log for the past year. They cannot open your records.")),
    ],
    t("Allow"),
    async (typed) => {
      const period = { since: me.now() - 365 * DAY_SECONDS, until: me.now() + MANDATE_DAYS * DAY_SECONDS };
      await me.contracts.audit.mandate({ ...period, id: randomId(), auditor: typed.text("who"), purpose: "PATRQT" });
      go(t("Done."));
    },
  );
