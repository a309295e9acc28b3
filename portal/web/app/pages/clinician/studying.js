// A clinician offers a patient a place in a study, and gives it what they have looked through.

import { box, choice, form, lines } from "../../forms.js";
import { folded } from "../../parts.js";
import { hex, sha256, utf8 } from "../../sdk.js";
import { go } from "../../shell.js";
import { t } from "../../texts.js";
import { Mistake } from "../../trouble.js";

/** @import { Study } from "../../model.js" */
/** @import { Session } from "../../session.js" */

/** @param {Session} me @param {string} patient @param {Study[]} studies that are open */
export function studying(me, patient, studies) {
  const which = () =>
    choice(
      t("Study"),
      "study",
      studies.map((it) => [it.id, `${it.id.slice(0, 8)} (${me.organisation(it.sponsor)})`]),
    );
  const offering = form([which()], t("Offer"), (typed) =>
    offer(me, patient, studies.filter((it) => it.id === typed.text("study"))[0]),
  );
  const fields = [
    which(),
    lines(t("What the study gets"), "given"),
    box(t("Nothing in it tells who the patient is"), "reviewed"),
  ];
  const giving = form(fields, t("Contribute"), (typed) => {
    if (!typed.has("reviewed") || typed.text("given").includes('"resourceType"'))
      throw new Mistake(t("Look through the text first. FHIR is given by the command that takes names and dates out."));
    return contribute(me, patient, typed.text("study"), typed.text("given"));
  });
  return [folded(t("Offer a place in a study"), offering), folded(t("Contribute to a study"), giving)];
}

/** The ledger tells which place is free only by refusing the others. @param {Session} me @param {string} patient @param {Study} study */
async function offer(me, patient, { id, places }) {
  for (let place = 0; ; place++) {
    const refusal = await me.contracts.research.offer(id, patient, place).then(
      () => undefined,
      (error) => error,
    );
    if (!refusal) return go(t("Done."));
    if (place + 1 >= places || !refusal.pointer?.endsWith("/place")) throw refusal;
  }
}

/** @param {Session} me @param {string} patient @param {string} study @param {string} text */
async function contribute(me, patient, study, text) {
  const tags = [hex(await sha256(["carecord-study-tag-v1", study])).slice(0, 32)];
  const { id } = await me.person.records.add(utf8(text), { patient, tags });
  await me.contracts.research.contribute(study, id).catch(async (error) => {
    if (!error.unsure) await me.contracts.records.retract(id);
    throw error;
  });
  go(t("Done."));
}
