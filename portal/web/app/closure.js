// Tells a reader that a patient has died, or that their account is a duplicate.

import { unlessAbsent, unlessOlderPeer } from "../../../sdk/javascript/src/health/refusals.js";
import { callout, link } from "./parts.js";
import { t } from "./texts.js";

/** Nothing if the caller may not know. @param {import("./session.js").Session} me @param {string} patient */
export const accountOf = (me, patient) => me.contracts.office.account(patient).catch(unlessAbsent);

/** Whether the user's account has the records of an earlier one. @param {import("./session.js").Session} me */
export const hasEarlierAccount = async (me) => Boolean((await accountOf(me, me.id).catch(unlessOlderPeer))?.wasLinked);

/** @param {import("./model.js").PatientAccount | undefined} account @param {string} page that shows the other account */
export function closureNotice(account, page) {
  if (account?.deceased)
    return callout("warn", t("The hospital has recorded this patient's death. Final reports can still be added."));
  return (
    account?.duplicateOf &&
    callout(
      "warn",
      t("This account is a duplicate. Its records are in the patient's other account."),
      " ",
      link(`${page}/${account.duplicateOf}`, t("Open the other account")),
    )
  );
}
