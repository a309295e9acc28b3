// An insurer's claims, on the channel and in its circles, with the reason for each flag.

import { h } from "../dom.js";
import { button } from "../forms.js";
import { card, faint, row, rows, tag } from "../parts.js";
import { all, connect } from "../sdk.js";
import { go } from "../shell.js";
import { moment, t } from "../texts.js";

/** @import { Claim } from "../model.js" */
/** @import { Person } from "../sdk.js" */
/** @import { Session } from "../session.js" */
/** @typedef {Claim & { where: Person }} Found */

/** @param {Session} me */
export async function page(me) {
  await me.learnNames();
  const persons = [me.person, ...(await Promise.all(me.directory.circles.map((circle) => inCircle(me, circle))))];
  const lists = persons.map(async (where) => (await claimsOf(where)).map((claim) => ({ ...claim, where })));
  const claims = (await Promise.all(lists)).flat().sort((a, b) => b.submitted - a.submitted);
  const shown = (/** @type {Found[]} */ some, /** @type {string} */ none) =>
    rows(some, (claim) => claimRow(me, claim), none);
  return {
    title: t("Claims"),
    content: [
      card(
        t("Need a look"),
        shown(
          claims.filter((it) => it.flags.length),
          t("No claim has a flag."),
        ),
      ),
      card(
        t("All others"),
        shown(
          claims.filter((it) => !it.flags.length),
          t("There are none."),
        ),
      ),
      faint([
        t("Deciding and paying need the plan's books:"),
        " ",
        h("code", {}, "carecord claim adjudicate"),
        ", ",
        h("code", {}, "carecord claim remit"),
      ]),
    ],
  };
}

/** None where the clerk is not entered. @param {Person} person */
const claimsOf = (person) =>
  all(person.contracts.claims.statement).catch((error) => (error.code === "CR-CC-022" ? [] : Promise.reject(error)));

/** @param {Session} me @param {Session["directory"]["circles"][0]} circle */
function inCircle({ person, portal }, { channel, members }) {
  const peers = Object.fromEntries(
    Object.entries(portal.network.peers).filter(([org]) => members.includes(portal.network.names[org])),
  );
  return connect(
    { ...portal.transport, channel, peers },
    { id: person.id, identity: person.gateway.identity, keys: person.keys },
  );
}

/** @param {Session} me @param {Found} claim */
function claimRow(me, { id, flags, status, remitted, submitted, provider, practitioner, where }) {
  const reasons = {
    unsigned: t("The patient has not confirmed the visit."),
    meter: t("More minutes are claimed than the visit had."),
    overlap: t("The clinician was in another visit at the same time."),
  };
  const state = remitted
    ? t("Paid")
    : { submitted: t("To be decided"), adjudicated: t("Decided"), appealed: t("Appealed") }[status];
  return row(
    [h("strong", {}, t("Claim {number}", { number: id.slice(0, 8) })), flags.map((flag) => h("p", {}, reasons[flag]))],
    [moment(submitted), me.organisation(provider), me.nameOf(practitioner)],
    tag(state),
    flags.length > 0 &&
      button(t("I have checked it"), () =>
        where.contracts.claims.clearFlags(id).then(() => go(t("The claim can be paid."))),
      ),
  );
}
