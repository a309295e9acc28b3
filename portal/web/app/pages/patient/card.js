// A patient's QR card, which hospitals have confirmed their account, and how to get confirmed.

import { chartOf } from "../../chart.js";
import { filled, h } from "../../dom.js";
import { button } from "../../forms.js";
import { acceptForm } from "../../identity/accepting.js";
import { connectedHospitals, connectHospital, openFromDesk } from "../../identity/confirming.js";
import { CONFIRMATION, recordIdOf } from "../../identity/details.js";
import { confirmationsOf } from "../../identity/evidence.js";
import { shortCode } from "../../identity/short-code.js";
import { birthDay, described, leadingSource, statusTag } from "../../identity/summary.js";
import { ownEvidence } from "../../identity.js";
import { actions, callout, card, deferred, faint, icon, link, panel, row, rows, tag } from "../../parts.js";
import { qrLink } from "../../qr.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";

/** @import { Evidence } from "../../identity/evidence.js" */
/** @import { Listed } from "../../sdk.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me @param {string} [handed] encrypted details from another hospital's desk */
export async function page(me, handed) {
  const [records, offer, connected] = await Promise.all([
    chartOf(me, me.id),
    openFromDesk(me, handed),
    connectedHospitals(me),
  ]);
  const evidence = await ownEvidence(me, records);
  const decline = async () => {
    await offer?.dismiss();
    go(t("Please tell the hospital's desk, so that they can undo the confirmation."), "#/card");
  };
  return {
    title: t("Patient card"),
    content: [
      handed &&
        !offer &&
        callout("warn", t("This code is for another account, or is no longer valid. Ask the desk for a new one.")),
      offer &&
        card(
          t("{hospital} has checked your identity.", { hospital: me.organisation(offer.org) }),
          acceptForm(me, offer, evidence),
          actions(button(t("This is not me"), decline)),
        ),
      qrCard(me, evidence),
      panel(
        { icon: "shield", title: t("Your hospitals"), more: !evidence.confirmed.length && statusTag(false) },
        hospitals(me, evidence, connected),
        problems(me, { ...evidence, unreadable: evidence.unreadable.filter((org) => org !== offer?.org) }),
        deferred(outdated(me, records)),
      ),
      gettingConfirmed(me, evidence),
    ],
  };
}

/** @param {Session} me @param {Evidence} evidence */
function qrCard(me, evidence) {
  const [address, source] = [`${location.origin}/#/emergency/${me.id}`, leadingSource(me, evidence)];
  const copied = h("span", { role: "status" });
  const copy = () => navigator.clipboard.writeText(address).then(() => filled(copied, t("Copied.")));
  const text = h(
    "div",
    {},
    h("p", { class: "issuer" }, icon("heart"), " Carecord"),
    h("strong", { dir: "auto" }, source?.name),
    h("p", {}, birthDay(source?.birthDate)),
    h("small", {}, t("In an emergency, scan this code in your hospital's Carecord portal.")),
  );
  return [
    h("div", { class: "patient-card printed" }, text, qrLink(address, t("QR code of your card"))),
    faint(
      t(
        "Keep this card in your wallet. The code holds no health data. Only authorised clinicians can open your chart with it, and you see each access in your access log.",
      ),
    ),
    actions(
      button(t("Print card"), () => print(), { main: true }),
      button(t("Copy card link"), copy),
      copied,
    ),
  ];
}

/** @param {Session} me @param {Evidence} evidence @param {string[]} connected */
function hospitals(me, { confirmed }, connected) {
  const connect = (/** @type {string} */ org) =>
    connectHospital(me, org).then(() =>
      go(t("{hospital} can now add your records.", { hospital: me.organisation(org) })),
    );
  return rows(
    confirmed.filter((it) => it === confirmed.find(({ org }) => org === it.org)),
    (it) =>
      row(
        h("strong", {}, me.organisation(it.org)),
        [described(it), it.recordNumber && t("Record number {number}", { number: it.recordNumber })],
        statusTag(true),
        connected.includes(it.org) ? tag(t("May add records")) : button(t("Let it add records"), () => connect(it.org)),
      ),
    t("No hospital has confirmed your account yet."),
  );
}

/** @param {Session} me @param {Evidence} evidence */
function problems(me, { withdrawn, unreadable }) {
  const of = (/** @type {string} */ org) => ({ hospital: me.organisation(org) });
  return [
    ...withdrawn.map((org) =>
      t("{hospital} has withdrawn its confirmation. Ask at its desk if you did not expect this.", of(org)),
    ),
    ...unreadable.map((org) =>
      t("The confirmation by {hospital} is not complete. Open its invitation again, or ask at its desk.", of(org)),
    ),
  ].map((text) => callout("warn", text));
}

/** Offers to erase details that a hospital has since corrected or withdrawn. @param {Session} me @param {Listed[]} records */
async function outdated(me, records) {
  const confirmations = await confirmationsOf(me.person, [me.id]);
  const current = confirmations.map((it) => it.commitment && recordIdOf(it.commitment));
  const old = records.filter((it) => it.card?.kind === CONFIRMATION && !it.retitled && !current.includes(it.id));
  const erase = async () => {
    for (const { id } of old) await me.person.records.erase(id);
    go(t("The outdated confirmations were deleted."));
  };
  return confirmations.length > 0 && old.length > 0 && actions(button(t("Delete outdated confirmations"), erase));
}

/** @param {Session} me @param {Evidence} evidence */
function gettingConfirmed(me, { confirmed }) {
  const place = h("div", { role: "status" });
  const show = async () => filled(place, await shortCode(me));
  return panel(
    { icon: "badge", title: confirmed.length ? t("Add a hospital or correct your details") : t("Get confirmed") },
    h(
      "ul",
      { class: "points" },
      h("li", {}, t("With an invitation: scan the QR code on the hospital's letter with your phone's camera.")),
      h("li", {}, t("At the hospital's desk: bring photo ID, and show this card or read out a short code.")),
      h("li", {}, link("#/recover", t("Locked out of an earlier account?"))),
    ),
    place,
    actions(
      button(t("Show short code"), show),
      button(t("Check for confirmation"), () => go(undefined, "#/card")),
    ),
  );
}
