// Whether the portal's host is cut off from the other members (decision 109).

import { h } from "./dom.js";
import { t } from "./texts.js";

/** How long a step runs before the portal is asked. */
const PATIENCE_MS = 4_000;

/** False if the portal itself cannot be reached. @returns {Promise<boolean>} */
export const isCutOff = () =>
  fetch("/api/reach")
    .then((answer) => answer.json())
    .then(
      (reach) => reach.isCutOff === true,
      () => false,
    );

/** Empty, until the portal has said that it is cut off. */
export function cutOffNotice() {
  const notice = h("span", {});
  const text = t(
    "This hospital is cut off from the others. Until the connection returns, nothing can be opened or changed here, and earlier permissions stay in force.",
  );
  isCutOff().then((is) => is && notice.append(` ${text}`));
  return notice;
}

/** Whether `work` succeeds within a few seconds. It goes on either way. @param {Promise<unknown>} work @returns {Promise<boolean>} */
export function succeedsSoon(work) {
  const outcome = work.then(
    () => true,
    () => false,
  );
  return Promise.race([outcome, new Promise((resolve) => setTimeout(resolve, PATIENCE_MS, false))]);
}

/** The result of `work`, or undefined if that cannot succeed because the host is cut off. @template T @param {Promise<T>} work @returns {Promise<T | undefined>} */
export async function unlessCutOff(work) {
  const hasSucceeded = await succeedsSoon(work);
  return !hasSucceeded && (await isCutOff()) ? undefined : work;
}
