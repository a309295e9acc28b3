// The portal's refusals of confirmations and lookups, in words.

import { CarecordError } from "../sdk.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { Refused } from "./confirming.js";

/** For `catch`. @param {unknown} error @returns {never} */
export function explain(error) {
  const sentence = error instanceof Refused ? reasonOf(error) : error instanceof CarecordError && causeOf(error);
  throw sentence ? new Mistake(sentence) : error;
}

/** @param {Refused} refusal */
function reasonOf({ message, triesLeft }) {
  if (message === "numberTaken")
    return t(
      "This record number already belongs to another account. The hospital's desk has to undo that confirmation first.",
    );
  if (message === "accountTaken")
    return t(
      "This account is already confirmed under another record number. Each person needs their own account. If the number is wrong, the hospital's desk has to undo that confirmation first.",
    );
  return triesLeft
    ? t("This date of birth does not match the invitation. Attempts left: {count}.", { count: triesLeft })
    : t("This date of birth does not match, and the invitation is now locked. Ask the hospital for a new one.");
}

/** @param {CarecordError} error */
function causeOf({ code, message }) {
  if (code === "CR-POR-003")
    return t("This invitation has expired, was already used or is no longer valid. Ask the hospital for a new one.");
  return code === "CR-POR-004" && message.includes("lookups") && t("Too many lookups. Try again in ten minutes.");
}
