// What a batch has left undone.

import { claimName } from "../claim.js";
import { h } from "../dom.js";
import { told } from "../trouble.js";
import { plainly } from "./refusals.js";

/** @param {import("../../../../sdk/javascript/src/claims/batch.js").Failed[]} failures @param {(id: string) => string} [nameOf] */
export const failureList = (failures, nameOf = (id) => claimName({ id })) =>
  failures.length > 0 &&
  h(
    "span",
    { class: "claim-failures notice bad" },
    failures.map(({ item, error }) => h("span", {}, h("strong", {}, nameOf(item)), ": ", told(plainly(error)))),
  );
