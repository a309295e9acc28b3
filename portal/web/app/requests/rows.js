// A request as a row of a list, and its state as a box.

import { h } from "../dom.js";
import { callout, link, row, tag } from "../parts.js";
import { t } from "../texts.js";
import { isOpen } from "./task.js";
import { labelOf, sentenceOf, stateTag, toneOf } from "./words.js";

/** @import { Child } from "../dom.js" */
/** @import { Session } from "../session.js" */
/** @import { Task } from "./task.js" */

/** @param {Session} me @param {string} patient @param {Task} task @param {string} title */
export const requestRow = (me, patient, task, title, unread = 0) =>
  row(
    link(`#/messages/${patient}/${task.id}`, title),
    [sentenceOf(me, task)],
    isOpen(task) && task.isUrgent && tag(t("Urgent"), "warn"),
    stateTag(task),
    unread > 0 && tag(t("{count} unread", { count: unread })),
  );

/** @param {Session} me @param {Task} task @param {Child[]} more */
export const stateBox = (me, task, ...more) =>
  task.stage !== "informed" &&
  callout(toneOf(task), h("strong", {}, labelOf(task)), h("p", {}, sentenceOf(me, task)), ...more);

export const outOfDate = () =>
  callout(
    "warn",
    t(
      "This may be out of date. New records wait until the patient has checked them, so a colleague may already have taken it over or answered.",
    ),
  );
