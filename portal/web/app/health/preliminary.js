// A page whose entries all come from a preliminary document says so once, and not in every row.

import { callout } from "../parts.js";
import { t } from "../texts.js";

/** @import { View } from "./entry.js" */
/** @import { Entry } from "./model.js" */

/** The chart's remark, in English and German. */
const PRELIMINARY = /^(its document is preliminary|das zugehörige Dokument ist vorläufig)$/;

/** @param {Entry[]} entries all that a page shows */
export const areAllPreliminary = (entries) =>
  entries.length > 1 && entries.every(({ remarks = [] }) => remarks.some((remark) => PRELIMINARY.test(remark)));

/** @param {View} view */
export const preliminaryNotice = ({ isPreliminary }) =>
  isPreliminary && callout("plain", t("These entries come from a preliminary document. They may still change."));

/** The remarks that the page has not made already. @param {View} view @param {Entry} entry */
export const remarksOf = ({ isPreliminary }, { remarks = [] }) =>
  remarks.filter((remark) => !(isPreliminary && PRELIMINARY.test(remark)));
