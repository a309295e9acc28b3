// A patient turns text messages on with a confirmed number, or off.

import { h } from "../dom.js";
import { explained } from "../explained.js";
import { button, field, form } from "../forms.js";
import { actions, faint } from "../parts.js";
import { language, t } from "../texts.js";
import { setting } from "./setting.js";

/** @import { Session } from "../session.js" */
/** @import { Show } from "./setting.js" */
/** @typedef {{ available: boolean, phone: string | null, refused?: boolean }} Status */

/** @param {Session} me */
export const textSettings = async (me) =>
  showStatus(me, setting(t("Text messages")), await me.ask("notifications/status"));

/** @param {Session} me @param {Show} show @param {Status} status @returns {HTMLElement} */
function showStatus(me, show, status) {
  const { available, phone } = status;
  const unavailable = !available && faint(t("Your hospital does not send text notifications at the moment."));
  const askNumber = () => showNumberForm(me, show, status);
  if (!phone) return show(false, unavailable || actions(button(t("Set up text messages"), askNumber)));
  const turnOff = async () => showStatus(me, show, await me.ask("notifications/unsubscribe"));
  return show(
    available,
    unavailable ||
      h("p", {}, t("We text {phone} at most four times a day, and also after emergency access.", { phone })),
    status.refused &&
      h("p", {}, t("Our last text could not be sent. Check your number. If you replied STOP, reply START.")),
    actions(available && button(t("Change number"), askNumber), button(t("Turn off and delete my number"), turnOff)),
  );
}

/** @param {Session} me @param {Show} show @param {Status} status */
function showNumberForm(me, show, status) {
  const fields = [
    faint(
      t(
        "Your hospital keeps this number with your account until you turn text messages off. Its text message provider sees the number and when we text you.",
      ),
    ),
    field(t("Mobile number"), "phone", { type: "tel", autocomplete: "tel" }, t("For example, +44 7700 900123")),
  ];
  const sending = form(fields, t("Send code"), async (typed) => {
    const sent = await me
      .ask("register", { phone: typed.text("phone"), language })
      .catch(
        explained(
          "CR-POR-001",
          t("We cannot text this number. Start it with + and the country code. If you replied STOP, reply START."),
        ),
      );
    showCodeForm(me, show, status, sent);
  });
  show(Boolean(status.phone), sending, actions(button(t("Cancel"), () => showStatus(me, show, status))));
}

/** @param {Session} me @param {Show} show @param {Status} status @param {{ phone: string }} sent */
function showCodeForm(me, show, status, sent) {
  const help = t("We sent it to {phone}. It is valid for 5 minutes.", { phone: sent.phone });
  const code = field(t("Six-digit code"), "code", { inputmode: "numeric", autocomplete: "one-time-code" }, help);
  const confirming = form([code], t("Turn on text messages"), async (typed) => {
    const otp = typed.text("code").replace(/\s/g, "");
    showStatus(me, show, await me.ask("notifications/subscribe", { ...sent, otp, language }));
  });
  const outbox = h(
    "a",
    { href: "#/outbox", target: "_blank" },
    t("This is a test portal: find your code in the outbox"),
  );
  show(
    Boolean(status.phone),
    me.portal.network.outbox && h("p", {}, outbox),
    confirming,
    actions(button(t("Request a new code"), () => showNumberForm(me, show, status))),
  );
}
