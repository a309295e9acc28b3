// chart-stories: the summary of a generated history says what is true, or names the doubt.

import { fromFolder } from "../../javascript/src/node/index.js";
import { reader, syncOnce } from "./reading.js";
import { check, each, expect, net, patients, WORK } from "./stage.js";
import { ambiguities } from "./stories/ambiguity.js";
import { chance } from "./stories/chance.js";
import { exportOf, isOvertaken, PASSES, scheduled, writeExport } from "./stories/delivery.js";
import { EHRS, filed, recordNumber } from "./stories/filing.js";
import { judge } from "./stories/judge.js";
import { planted } from "./stories/planted.js";
import { KINDS, story } from "./stories/story.js";
import { readingOf } from "./stories/summary.js";
import { truthOf } from "./stories/truth.js";

const HISTORIES = Number(process.env.HISTORIES);
const SEED = process.env.SEED || "1";
const NEEDLESS_DOUBTS_MAX = 0.05;
const REPORTED_MAX = 6;

/**
 * @typedef {{ id: string, story: import("./stories/story.js").Event[],
 *   deliveries: import("./stories/delivery.js").Delivery[], person?: any }} History
 */

/** The EHRs take turns as the patient's first one. @returns {History} */
function history(number) {
  const [id, dice] = [`h${number}`, chance(`${SEED} ${number}`)];
  const events = story(dice, Math.floor(number / EHRS.length));
  return { id, story: events, deliveries: scheduled(filed(id, events, EHRS[number % EHRS.length], dice), dice) };
}

/** Lets the patient's hospitals write, and the doctor read. */
async function consent({ person, deliveries }, doctor) {
  const until = Math.floor(Date.now() / 1000) + 86_400;
  const newId = () => crypto.randomUUID().replaceAll("-", "");
  const { records, consent } = person.contracts;
  const hospitals = [...new Set(deliveries.map((it) => `${it.ehr.hospital}MSP`))];
  await Promise.all([
    ...hospitals.map((it) => records.grantWrite(newId(), it)),
    consent.grant({ id: newId(), grantee: { subject: doctor.id }, verbs: ["read"], purposes: ["TREAT"], until }),
  ]);
}

async function deliver(histories, ehr, pass) {
  const own = histories.filter(({ deliveries }) => deliveries.some((it) => it.ehr === ehr));
  const [source, charts] = [`${WORK}/${ehr.name}`, own.map((it) => exportOf(it.deliveries, ehr, pass))];
  writeExport(source, ehr, charts, pass, chance(`${SEED} ${ehr.name} ${pass}`));
  const links = own.map(({ person, id }) => [person, Object.values(recordNumber(ehr, id)).join("|")]);
  const { isOk, report } = await syncOnce({ source, name: ehr.name, hospital: ehr.hospital }, links);
  expect(isOk, `pass ${pass} of ${ehr.name} fails: ${report.slice(0, 500)}`);
}

async function verdict(get, history) {
  const reading = readingOf(await get(`Patient/${history.person.id}/$summary`));
  const sources = EHRS.map((ehr) => PASSES.flatMap((pass) => exportOf(history.deliveries, ehr, pass)));
  return { ...history, ...judge(truthOf(history.story), reading), ambiguities: ambiguities(sources) };
}

const described = ({ kind, item, line }) => `${kind}: ${line ?? item.names[0]}`;

function eventsFigure(histories) {
  const kinds = histories.flatMap(({ story, deliveries }) => {
    const late = [...new Map(deliveries.filter((it) => it.pass > 1).map((it) => [it.event, it])).values()];
    const overtaken = late.filter((it) => isOvertaken(it, deliveries));
    return [...story.map((it) => it.kind), ...late.map(() => "late"), ...overtaken.map(() => "out-of-order")];
  });
  const counts = [...KINDS, "late", "out-of-order"].map((kind) => [kind, kinds.filter((it) => it === kind).length]);
  for (const [kind, count] of counts) expect(count > 0, `no history has the event ${kind}`);
  return `Events: ${counts.map((it) => it.join(" ")).join(", ")}`;
}

function truthFigure(verdicts) {
  const wrong = verdicts.filter((it) => it.wrong.length > 0);
  const excused = verdicts.filter((it) => it.wrong.length === 0 && it.excused.length > 0);
  for (const it of wrong.slice(0, REPORTED_MAX)) expect(false, `${it.id}, ${it.wrong.map(described).join(" | ")}`);
  const equal = verdicts.length - wrong.length - excused.length;
  return `${verdicts.length} histories of seed ${SEED}: ${equal} summaries equal the truth, ${excused.length} name the doubt and ${wrong.length} are wrong`;
}

function doubtsFigure(verdicts) {
  const clear = verdicts.filter((it) => it.ambiguities.length === 0);
  const doubted = clear.filter((it) => it.doubts.length > 0);
  const figure = `${doubted.length} of ${clear.length} histories without ambiguity have a notice`;
  expect(clear.length > verdicts.length / 2, "most histories are ambiguous");
  if (doubted.length > NEEDLESS_DOUBTS_MAX * clear.length)
    for (const it of doubted.slice(0, REPORTED_MAX))
      expect(false, `${figure}, such as ${it.id}: ${it.doubts.join(" ")}`);
  return `${figure} (${((100 * doubted.length) / clear.length).toFixed(1)}%)`;
}

/** A source that still asserts an allergy or a result is right to raise an alert, even if another entry takes it back. */
function alertsFigure(verdicts) {
  const isAsserted = (it) => it.ambiguities.some((reason) => /allergy|result/.test(reason));
  const falseOnes = verdicts.flatMap((it) =>
    [...it.untrueStops, ...(isAsserted(it) ? [] : it.untrueWarnings)].map((alert) => `${it.id}: ${alert}`),
  );
  for (const it of falseOnes.slice(0, REPORTED_MAX)) expect(false, `a false alert in ${it}`);
  const asserted = verdicts.filter(isAsserted).flatMap((it) => it.untrueWarnings);
  const compared = verdicts.filter((it) => it.isCompared);
  return `${falseOnes.length} alerts are false, and ${asserted.length} rest on an entry that its source has not closed. ${compared.length} histories have a comparison`;
}

function plantedFigure(verdicts) {
  const isCaught = ({ wrong, expected }) =>
    wrong.length === 1 && wrong[0].kind === expected.kind && wrong[0].item === expected.item;
  for (const it of verdicts) expect(isCaught(it), `for ${it.fault}, the judge reports [${it.wrong.map(described)}]`);
  return `${verdicts.filter(isCaught).length} of ${verdicts.length} planted faults are caught`;
}

await check(async () => {
  const generated = Array.from({ length: HISTORIES }, (_, number) => history(number));
  const all = [...generated, ...planted];
  const [people, doctor] = [await patients(1, all.length), await fromFolder(net.dir, "doctor-b")];
  for (const [at, it] of all.entries()) it.person = people[at];
  await each(all, (it) => consent(it, doctor));
  for (const pass of PASSES) await each(EHRS, (ehr) => deliver(all, ehr, pass));

  const get = await reader([]);
  const verdicts = await each(all, (it) => verdict(get, it));
  const ofGenerated = verdicts.slice(0, HISTORIES);
  return [
    truthFigure(ofGenerated),
    alertsFigure(ofGenerated),
    doubtsFigure(ofGenerated),
    plantedFigure(verdicts.slice(HISTORIES)),
    eventsFigure(generated),
  ].join(". ");
});
