// A patient joins and leaves the cohorts of federated queries, which the contract calls pools.

import { h } from "../dom.js";
import { explained } from "../explained.js";
import { button } from "../forms.js";
import { faint, panel, row, rows, tag } from "../parts.js";
import { all } from "../sdk.js";
import { go } from "../shell.js";
import { t } from "../texts.js";

/** @import { Pool } from "../model.js" */
/** @import { Session } from "../session.js" */

/** Those that the patient has joined or can join. @param {Session} me */
async function cohortsOf(me) {
  const [pools, joined] = await Promise.all([all(me.contracts.questions.pools), all(me.contracts.questions.joined)]);
  return { joined, shown: pools.filter((it) => joined.includes(it.id) || isOpen(me, it)) };
}

/** @param {Session} me */
export const hasCohorts = async (me) => (await cohortsOf(me)).shown.length > 0;

/** @param {Session} me */
export async function cohorts(me) {
  const { joined, shown } = await cohortsOf(me);
  return panel(
    { icon: "people", title: t("Research cohorts") },
    h(
      "p",
      {},
      t(
        "A cohort is a group of patients who agree to be counted. Researchers ask questions such as “How many people over 60 have diabetes?” and get only totals across hospitals. Your records stay at your hospital.",
      ),
    ),
    faint(
      t(
        "Totals are changed slightly at random to protect you, but each cohort that you join reveals a little more. Member organisations can see that you joined, under a code instead of your name. Leaving does not change earlier totals.",
      ),
    ),
    rows(
      shown,
      (it) => cohortRow(me, it, joined.includes(it.id)),
      t("Your hospital has no open cohorts at the moment."),
    ),
  );
}

/** The patient's hospital has agreed, and a question can still be asked. @param {Session} me @param {Pool} pool */
const isOpen = (me, { hospitals, spent, budget, exact, exactQuestion }) =>
  hospitals.some((it) => it.org === me.person.org && it.answerer) && (spent < budget || (exact && !exactQuestion));

/** @param {Session} me @param {Pool} pool @param {boolean} isMember */
function cohortRow(me, { id, org, hospitals, smallest, budget, exact }, isMember) {
  const leave = () => me.contracts.questions.leave(id).then(() => go(t("You have left the cohort.")));
  return row(
    [
      h("strong", {}, t("Cohort run by {organisation}", { organisation: me.organisation(org) })),
      exact &&
        h(
          "p",
          {},
          t(
            "This cohort allows one exact count, without the random change. You can only ever join one cohort of this kind.",
          ),
        ),
    ],
    [
      hospitals.map((it) => me.organisation(it.org)).join(", "),
      t("Minimum group size: {count}", { count: smallest }),
      t("Privacy budget: {budget} of 10 (lower protects you better)", { budget: budget / 1000 }),
    ],
    isMember && tag(t("Taking part"), "good"),
    isMember ? button(t("Leave cohort"), leave) : button(t("Join cohort"), () => join(me, id)),
  );
}

/** @param {Session} me @param {string} pool */
async function join(me, pool) {
  await me.contracts.questions
    .join(pool)
    .catch(
      explained(
        "CR-CC-063",
        t("You cannot join, because your cohorts together would exceed your privacy budget of 10."),
      ),
    )
    .catch(
      explained(
        "CR-CC-050",
        t("You cannot join, because you have already been in another cohort with an exact count."),
      ),
    );
  go(t("You have joined the cohort."));
}
