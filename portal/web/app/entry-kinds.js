// What kind of event an audit log entry records. This module needs no browser.

import { textOf, unhex } from "./sdk.js";

/** @import { Entry } from "./model.js" */

/** The decision of a review is its verdict on the emergency access. @param {Entry} entry */
export const isUnjustified = ({ act, decision }) => act === "review" && decision === "deny";

/** Every reading has a purpose. @param {Entry} entry */
export const isKeyPassing = ({ act, purpose }) => act === "open" && !purpose;

/** What was done, if `act` has no word for it (decision 89). @param {Entry} entry */
export const stepOf = ({ act, grants }) =>
  act === "amend" && grants.length ? textOf(unhex(grants[0])).trim() : undefined;
