// The records that patients let an insurer read: sealed claims in the circles, and what they name on the channel.

import { CarecordError } from "../../error.js";
import { all } from "../../health/contracts.js";

/** @import { Record } from "../../health/model.js" */
/** @import { Office } from "./office.js" */

export class Records {
  #office;

  /** @param {Office} office */
  constructor(office) {
    this.#office = office;
  }

  /** All of them; no trail tells of it. */
  list = () =>
    this.#office.patiently(async () => {
      const places = await this.#office.everywhere();
      return (await Promise.all(places.map((it) => all(it.contracts.records.listForMe, "HPAYMT")))).flat();
    });

  /** What one holds; the access is on the ledger, permitted or not. @param {Record} record */
  open = ({ id }) =>
    this.#office.patiently(async () => {
      let [place, ...circles] = await this.#office.everywhere();
      const isRefusal = (/** @type {unknown} */ it) => it instanceof CarecordError && it.code.startsWith("CR-CC-");
      for (const circle of circles)
        if (await circle.contracts.records.get(id, "HPAYMT").catch((it) => (isRefusal(it) ? null : Promise.reject(it))))
          place = circle;
      return (await place.records.open(id, "HPAYMT")).content;
    });
}
