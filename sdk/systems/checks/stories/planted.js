// Five stories whose delivered data is damaged, while their truth stays. The judge must report exactly the damage.

import { chance } from "./chance.js";
import { EHRS, filed } from "./filing.js";
import { ALLERGENS, BLOOD_GROUP, DRUGS, TESTS } from "./vocabulary.js";

const [[versions, events, documents], [warfarin, metformin], [penicillin, codeine]] = [EHRS, DRUGS, ALLERGENS];
const BACKGROUND = [
  { kind: "start", day: -90, item: warfarin, value: 5 },
  { kind: "start", day: -80, item: metformin, value: 500 },
  { kind: "allergy", day: -70, item: codeine },
  { kind: "result", day: -60, sampled: -60, item: TESTS[0], value: 12.5 },
  { kind: "result", day: -50, sampled: -50, item: BLOOD_GROUP, value: "O neg" },
];

const lost = () => [];
const misfiled = (field) => (resource, patient) => [field in resource ? { ...resource, [field]: patient } : resource];
const withOldDose = (resource) => [JSON.parse(JSON.stringify(resource).replace('"value":850', '"value":500'))];

/** Each with its EHR, the last event, what happens to that event's resources, and the difference that this makes. */
const FAULTS = [
  ["a lost stop", versions, { kind: "stop", item: warfarin }, lost, "not current"],
  [
    "a donor's result",
    events,
    { kind: "donor", item: BLOOD_GROUP, value: "A pos" },
    misfiled("subject"),
    "wrong value",
  ],
  ["a lost correction", events, { kind: "correction", item: TESTS[0], sampled: -60, value: 9.8 }, lost, "wrong value"],
  ["a twin's allergy", versions, { kind: "twin", item: penicillin }, misfiled("patient"), "not current"],
  ["an old dose", documents, { kind: "change", item: metformin, value: 850 }, withOldDose, "wrong value"],
];

/** @type {(import("../stories.js").History & { fault: string, expected: import("./judge.js").Difference })[]} */
export const planted = FAULTS.map(([fault, ehr, last, damage, kind], at) => {
  const [id, story] = [`planted${at}`, [...BACKGROUND, { ...last, day: -20 }]];
  const deliveries = filed(id, story, ehr, chance(id)).flatMap((write) => {
    const isHit = write.event === story.at(-1);
    const resources = isHit ? damage(write.resource, { reference: `Patient/${id}` }) : [write.resource];
    return resources.map((resource) => ({ ...write, resource, pass: 1 }));
  });
  return { id, story, deliveries, fault, expected: { kind, item: last.item } };
});
