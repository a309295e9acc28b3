// Members and their cover. New members join the first plan unless another is named.

import { Members } from "../../claims/coverage.js";

/** @param {import("./office.js").Office} office @returns {Pick<Members, keyof Members>} */
export function membersOf(office) {
  const members = new Members(office.clerk, [...office.desks.keys()][0]);
  return {
    list: (...args) => office.patiently(() => members.list(...args)),
    account: (...args) => office.patiently(() => members.account(...args)),
    enrol: (...args) => office.patiently(() => members.enrol(...args)),
    renew: (...args) => office.patiently(() => members.renew(...args)),
    changePlan: (...args) => office.patiently(() => members.changePlan(...args)),
    terminate: (...args) => office.patiently(() => members.terminate(...args)),
    link: (...args) => office.patiently(() => members.link(...args)),
    eligibility: (...args) => office.patiently(() => members.eligibility(...args)),
  };
}
