// The forms that open records, and so take two officers: disclosing, correcting, and restoring keys.

import { choice, field, form } from "../../forms.js";
import { download, faint } from "../../parts.js";
import { correct, disclosure, restoreKeys, sign, zipArchive } from "../../sdk/office.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";
import { Mistake } from "../../trouble.js";
import { awaitingOfficer, evidenceField, evidenceIn } from "./shared.js";

/** @import { FiledRecord } from "../../model.js" */
/** @import { Session } from "../../session.js" */
/** @typedef {{ me: Session, patient: string, filed: FiledRecord[], selected(): string[] }} PatientFile */

/** A package is built in the browser's memory. Earlier versions are estimated by the size of the current one. */
const PACKAGE_BYTES_MAX = 256 << 20;
const PACKAGE_FILES_MAX = 10_000;

/** @param {FiledRecord} filed */
export const isCurrentOwn = ({ written, record }) => written.includes(record.version);

/** The selected records, or all that fit. @param {PatientFile} file @param {(filed: FiledRecord) => boolean} fits */
function covered({ filed, selected }, fits) {
  const ids = selected();
  const records = filed.filter((it) => (ids.length ? ids.includes(it.record.id) : fits(it) && !it.withdrawn));
  if (!records.length || !records.every(fits))
    throw new Mistake(
      t("This works only for records that your hospital wrote. A withdrawn record opens only for a court order."),
    );
  return records;
}

/** @param {PatientFile} file */
export function onlySelected({ filed, selected }) {
  const [id, other] = selected();
  const found = filed.find((it) => it.record.id === id);
  if (!found || other) throw new Mistake(t("Select exactly one record in the list above."));
  return found;
}

/** @param {PatientFile} file */
export function disclosing(file) {
  const { me, patient, selected } = file;
  const fields = [
    faint(t("The package has every version that your hospital wrote. It is not encrypted.")),
    choice(t("Legal basis"), "ground", [
      ["court-order", t("Court order")],
      ["subject-access", t("The patient's request for a copy")],
    ]),
    evidenceField(t("Order or request")),
  ];
  return form(fields, t("Sign the disclosure"), async (typed) => {
    const ground = /** @type {"court-order" | "subject-access"} */ (typed.text("ground"));
    const records = covered(file, (it) => it.written.length > 0 && (!it.withdrawn || ground === "court-order"));
    const sizes = records.flatMap((it) => it.written.map(() => it.record.size));
    if (sizes.length > PACKAGE_FILES_MAX || sizes.reduce((sum, it) => sum + it) > PACKAGE_BYTES_MAX)
      throw new Mistake(
        t("This is too much for a browser. Select fewer records, or use the command “carecord office disclose”."),
      );
    const approved = await sign(me.person, { patient, ground, records: selected() }, await evidenceIn(typed));
    if (!approved) return awaitingOfficer();
    const nameOf = (/** @type {string} */ id) =>
      me.directory.staff.find((it) => it.id === id)?.name ?? me.organisation(id);
    const { files, missing } = await me.person.forPatient(patient, (it) => disclosure(it, approved, records, nameOf));
    download(`disclosure-${patient}-${me.now()}.zip`, zipArchive(files));
    if (missing)
      throw new Mistake(
        t("The package is incomplete. Versions that are missing: {count}. Its index says why.", { count: missing }),
      );
    go(t("The package was downloaded."));
  });
}

/** @param {PatientFile} file */
export function correcting(file) {
  const { me, patient } = file;
  const fields = [
    faint(
      t(
        "Select one record whose author is suspended. Both officers must choose the same file. A structured entry, such as an allergy, needs a FHIR file. The earlier version stays in custody.",
      ),
    ),
    field(t("Corrected content"), "evidence", { type: "file" }),
  ];
  return form(fields, t("Sign the correction"), async (typed) => {
    const [{ record, kept }, content] = [onlySelected(file), await evidenceIn(typed)];
    covered(file, (it) => isCurrentOwn(it) && !it.withdrawn);
    if (kept.holds.length) throw new Mistake(t("A legal hold keeps this record as it is."));
    const approved = await sign(
      me.person,
      { patient, ground: "correction", records: [record.id] },
      content,
      record.version,
    );
    if (!approved) return awaitingOfficer();
    if (!(await me.person.operationFor(patient, (it) => correct(it, approved, record.id, content))))
      throw notInCustody(1, 1);
    go(t("The record was corrected."));
  });
}

/** @param {PatientFile} file */
export function restoring(file) {
  const { me, patient, selected } = file;
  const fields = [
    faint(t("Everyone who may read your hospital's records gets their keys again. Nobody gets new permissions.")),
    evidenceField(t("Order or request")),
  ];
  return form(fields, t("Sign the restoration"), async (typed) => {
    const records = covered(file, (it) => isCurrentOwn(it) && !it.withdrawn);
    const approved = await sign(
      me.person,
      { patient, ground: "lost-keys", records: selected() },
      await evidenceIn(typed),
    );
    if (!approved) return awaitingOfficer();
    let missing = 0;
    for (const { record } of records)
      if (!(await me.person.operationFor(patient, (it) => restoreKeys(it, approved, record.id)))) missing++;
    if (missing) throw notInCustody(missing, records.length);
    go(t("The keys were restored."));
  });
}

/** @param {number} count @param {number} total */
const notInCustody = (count, total) =>
  new Mistake(
    t("{count} of {total} records are not in custody. A record gains custody when its patient next signs in.", {
      count,
      total,
    }),
  );
