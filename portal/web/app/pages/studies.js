// Studies as researchers publish them and ethics boards decide on them.

import { h } from "../dom.js";
import { amount, amountField, button, choice, field, form, lines } from "../forms.js";
import { card, download, faint, folded, link, row, rows, tag } from "../parts.js";
import { all, hex, randomId, sha256 } from "../sdk.js";
import { go } from "../shell.js";
import { day, moment, money, t } from "../texts.js";

/** @import { Study } from "../model.js" */
/** @import { Session } from "../session.js" */

const DAY_SECONDS = 86_400;
/** "Health, medical or biomedical research" in the Data Use Ontology. */
const HEALTH_RESEARCH = "DUO:0000006";

/** @param {Session} me */
export async function page(me) {
  const isResearcher = me.role === "researcher";
  const studies = (await all(me.contracts.research.list)).filter((it) =>
    isResearcher ? it.researcher === me.id : it.ethics === me.person.org,
  );
  const collected = await Promise.all(
    studies.filter((it) => isResearcher && it.status === "approved").map((it) => contributions(me, it)),
  );
  return {
    title: t("Studies"),
    content: [
      h(
        "div",
        { class: "card" },
        rows(studies, (it) => studyRow(me, it), t("There are no studies.")),
      ),
      collected,
      isResearcher && folded(t("Publish a study"), publishing(me)),
    ],
  };
}

/** @param {Session} me @param {Study} study */
function studyRow(me, { id, status, reward, currency, places, until, researcher, sponsor, protocol }) {
  const { research } = me.contracts;
  const act = (/** @type {string} */ verb, /** @type {() => Promise<unknown>} */ work) =>
    button(verb, () => work().then(() => go(t("Done."))));
  const state = {
    proposed: t("Waits for the ethics board"),
    approved: t("Approved"),
    rejected: t("Rejected"),
    settled: t("Settled"),
  }[status];
  return row(
    [
      h("strong", {}, t("Study {number}", { number: id.slice(0, 8) })),
      h("small", {}, t("The protocol's hash: {hash}", { hash: protocol })),
    ],
    [
      me.nameOf(researcher, sponsor),
      t("{places} places at {reward}", { places, reward: money(reward, currency) }),
      t("until {day}", { day: day(until) }),
    ],
    tag(state, status === "rejected"),
    me.role === "regulator" &&
      status === "proposed" && [
        ...act(t("Approve"), () => research.approve(id, "permit")),
        ...act(t("Reject"), () => research.approve(id, "deny")),
      ],
    researcher === me.id &&
      status !== "settled" &&
      (status === "rejected" || until < me.now()) &&
      act(t("Take back what nobody earned"), () => research.settle(id)),
  );
}

/** @param {Session} me @param {Study} study */
async function contributions(me, { id }) {
  const given = await all(me.contracts.research.collect, id);
  const list = rows(
    given,
    ({ record, at }) =>
      row(link(`#/record/${record}`, t("Contribution {number}", { number: record.slice(0, 8) })), [moment(at)]),
    t("Nothing was contributed yet."),
  );
  return card(t("Collected for study {number}", { number: id.slice(0, 8) }), list);
}

/** @param {Session} me */
function publishing(me) {
  const boards = Object.entries(me.portal.network.names).filter(([org]) => org !== me.person.org);
  const fields = [
    lines(t("Protocol"), "protocol"),
    choice(t("Whose ethics board decides"), "ethics", boards),
    field(t("Places"), "places", { type: "number", min: 1, value: 10 }),
    amountField(t("Reward for each who takes part"), "reward", "5"),
    field(t("Days"), "days", { type: "number", min: 1, value: 90 }),
    faint(t("The rewards leave your account now. You get a file whose hash is on the ledger: send it to the board.")),
  ];
  return form(fields, t("Publish"), async (typed) => {
    const [id, protocol] = [randomId(), `${randomId()}\n${typed.text("protocol")}\n`];
    const terms = {
      reward: amount(typed.text("reward")),
      places: Number(typed.text("places")),
      until: me.now() + DAY_SECONDS * Number(typed.text("days")),
    };
    await me.contracts.research.publishStudy({
      ...terms,
      id,
      ethics: typed.text("ethics"),
      protocol: hex(await sha256([protocol])),
      currency: "CARE",
      use: { purpose: HEALTH_RESEARCH, keeps: [] },
    });
    download(`protocol-${id.slice(0, 8)}.txt`, protocol);
    go(t("Published."));
  });
}
