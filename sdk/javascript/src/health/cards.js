// Cards at the keepers: one look through a patient's list is one entry in their trail (decision 32).

import { same } from "../bytes.js";
import { openCard, sealCard } from "../card.js";
import { CarecordError, invalid } from "../error.js";
import { started } from "../wire/patience.js";
import { unwrapBeginning } from "../wrap.js";
import { accessing, unlessOvertaken } from "./accessing.js";
import { grouped, idsOf, ownerOf } from "./chart.js";
import { fromShares, needed } from "./keepers.js";
import { ABSENT, unlessOlderPeer } from "./refusals.js";

/** @import { Bytes } from "../bytes.js" */
/** @import { Card } from "../card.js" */
/** @import { Committed } from "../gateway.js" */
/** @import { Submission } from "../submission.js" */
/** @import { Wrap } from "../wrap.js" */
/** @import { Caller } from "./caller.js" */
/** @import { Access } from "./keepers.js" */
/** @import { Purpose, Record } from "./model.js" */
/** @typedef {Record & { card?: Card, retitled?: boolean, lost?: boolean }} Listed `retitled`: the card is the patient's, and the record somebody else's. `lost`: it is lost for good */
/** @typedef {{ sealed: Bytes, wrap: Wrap, byPatient: boolean }} Answer of one keeper */

/** Refuses the card of a message to a patient who has not allowed the caller to send any. The ledger cannot see cards. @param {Caller} me @param {string} patient @param {Card} [card] */
export async function checkMessage(me, patient, card) {
  if (patient === me.id || card?.kind !== "message") return;
  if ((await me.contracts.consent.mayMessage(patient).catch(unlessOlderPeer))?.decision !== "deny") return;
  const hint = "the patient has to allow messages";
  throw new CarecordError(ABSENT, "no grant lets you send messages to this patient", { class: "NOT_FOUND", hint });
}

/** @param {Caller} me @param {Access} opened @param {Card} card */
export async function storeCard(me, { record, dataKey, committed }, card) {
  await checkMessage(me, record.owner, card);
  await storeSealedCard(me, record, await sealCard(dataKey, record, card), committed);
}

/** @param {Caller} me @param {Record} record @param {Bytes} sealed @param {Committed} committed what the vaults' peers must know first */
export async function storeSealedCard(me, record, sealed, committed) {
  await me.atVaults(record.keepers, needed(record), committed, (vault) => vault.putCard(record, sealed));
}

/** The records, each with its card if it has one. @param {Caller} me @param {Record[]} records @param {Purpose} purpose @returns {Promise<Listed[]>} */
export async function withCards(me, records, purpose) {
  const cards = new Map((await me.perChannel(records, ownerOf, (there, some) => cardsOf(there, some, purpose))).flat());
  return records.map((record) => ({ ...record, ...cards.get(record.owner + record.id) }));
}

/** By patient and id, because two channels can have the same id. @param {Caller} me @param {Record[]} records of one channel @param {Purpose} purpose */
async function cardsOf(me, records, purpose) {
  /** @type {Map<string, Pick<Listed, "card" | "retitled" | "lost">>} */
  const cards = new Map();
  const answers = started(cardsAndLosses(me, records));
  const finding = started(answers.then((found) => grouped(found.carded, ownerOf)));
  const patients = new Set(records.map(ownerOf));
  for (const patient of patients.size === 1 ? patients : (await finding).keys()) {
    const chart = finding.then((found) => found.get(patient) ?? []);
    for (const [id, card] of await browsed(me, patient, chart, purpose)) cards.set(patient + id, card);
  }
  for (const { owner, id } of (await answers).lost) cards.set(owner + id, { ...cards.get(owner + id), lost: true });
  return [...cards];
}

/**
 * The access is endorsed while the vaults look for cards. It is submitted, and so logged, only if they find one.
 * @param {Caller} me @param {string} patient @param {Promise<Record[]>} chart the records that have a card @param {Purpose} purpose
 */
async function browsed(me, patient, chart, purpose) {
  const fetch = async (/** @type {unknown} */ _, /** @type {Submission} */ submission) =>
    (await Promise.all(byVaults(await chart).map((alike) => released(me, alike, submission)))).flat();
  const ifAny = async () => {
    if (!(await chart.catch(() => [])).length) throw invalid("no record has a title");
  };
  const look = async () => (await accessing(me, ["records:Browse", patient, purpose], fetch, ifAny)).fetched;
  // The vaults refuse a committed look for no other reason.
  const cards = started(unlessOvertaken(look, async () => true));
  return (await chart).length ? cards : [];
}

/** The order of the keepers only matters for storing shares. @param {Record[]} records */
const byVaults = (records) => [...grouped(records, (it) => `${[...it.keepers].sort()}`).values()];

/** Those that have a card. @param {Caller} me @param {Record[]} records of one channel */
export const carded = async (me, records) => (await cardsAndLosses(me, records)).carded;

/** The same, and those that are acknowledged as lost. @param {Caller} me @param {Record[]} records of one channel */
async function cardsAndLosses(me, records) {
  const finding = byVaults(records).map((alike) =>
    me.atVaults(alike[0].keepers, needed(alike[0]), undefined, (vault) => vault.findCardsAndLosses(idsOf(alike))),
  );
  const answers = (await Promise.all(finding)).flat();
  const named = (/** @type {"carded" | "lost"} */ list) => {
    const ids = new Set(answers.flatMap((answer) => answer[list]));
    return records.filter(({ id }) => ids.has(id));
  };
  return { carded: named("carded"), lost: named("lost") };
}

/** @param {Caller} me @param {Record[]} records with the same keepers @param {Submission} submission */
async function released(me, records, submission) {
  const answers = await me.atVaults(records[0].keepers, needed(records[0]), submission, (vault) =>
    vault.releaseCards(idsOf(records), me.kid, submission.txId),
  );
  const byRecord = grouped(answers.flat(), (it) => it.record);
  return Promise.all(
    records.map(
      async (record) => /** @type {const} */ ([record.id, await opened(me, record, byRecord.get(record.id) ?? [])]),
    ),
  );
}

/** Gives the card to keepers that were away when it was stored; as the patient. @param {Caller} me @param {Record} record */
export async function mendCard(me, record) {
  if (!(await carded(me, [record])).length) return;
  const committed = await me.noted("records:Browse", me.id, "PATRQT");
  const answers = await me.atVaults(record.keepers, 1, committed, (vault) =>
    vault.releaseCards([record.id], me.kid, committed.txId),
  );
  const [sealed] = copiesIn(answers.flat());
  await me.atVaults(
    record.keepers,
    1,
    undefined,
    async (vault) => (await vault.findCards([record.id])).length || vault.putCard(record, sealed),
  );
}

/** A keeper that was away may have an older card: what two have counts. @param {Answer[]} answers */
function copiesIn(answers) {
  const copies = answers.map((it) => it.sealed).filter((it) => it.length);
  const twice = copies.find((one, at) => copies.slice(at + 1).some((other) => same(one, other)));
  return twice ? [twice] : copies;
}

/** @param {Caller} me @param {Record} record @param {Answer[]} answers */
async function opened(me, record, answers) {
  const shares = answers.map((it) => it.wrap);
  for (const sealed of copiesIn(answers)) {
    const card = await fromShares(me, shares, async (begun, key) =>
      openCard(await unwrapBeginning(begun, key), record, sealed),
    );
    const byPatient = answers.every((it) => it.byPatient || !same(it.sealed, sealed));
    if (card) return { card, retitled: byPatient && record.author !== record.owner };
  }
  return {};
}
