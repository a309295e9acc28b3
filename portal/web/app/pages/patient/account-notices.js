// What a patient must see before anything else: a key recovery that they can still stop, or the closing of this account.

import { unlessAbsent } from "../../../../../sdk/javascript/src/health/refusals.js";
import { accountOf } from "../../closure.js";
import { h } from "../../dom.js";
import { button } from "../../forms.js";
import { actions, callout } from "../../parts.js";
import { go } from "../../shell.js";
import { moment, t } from "../../texts.js";

/** @param {import("../../session.js").Session} me */
export async function accountNotices(me) {
  const { getRecovery, vetoRecovery } = me.contracts.identity;
  const [recovery, account] = await Promise.all([getRecovery(me.id).catch(unlessAbsent), accountOf(me, me.id)]);
  const stop = () => vetoRecovery().then(() => go(t("You stopped the account recovery.")));
  return [
    recovery &&
      callout(
        "danger",
        h(
          "div",
          { class: "stack" },
          h(
            "p",
            {},
            t(
              "Your hospital started an account recovery on {moment}. From 72 hours after that, a new key can replace yours. If you did not ask for this, stop it now.",
              { moment: moment(recovery.started) },
            ),
          ),
          actions(button(t("Stop the recovery"), stop, { main: true })),
        ),
      ),
    account?.closure &&
      !account.closure.approvedBy &&
      callout(
        "warn",
        t(
          "Your hospital's records office has proposed to close this account. If you did not expect this, contact the hospital now.",
        ),
      ),
    account?.duplicateOf &&
      callout(
        "warn",
        t(
          "Your hospital has moved the records of this account to your other account. Sign in there. If you have no other account, contact the hospital now.",
        ),
      ),
  ];
}
