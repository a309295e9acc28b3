// A clinician's available times and locations.

import { STATE, unlessAbsent } from "../../../../sdk/javascript/src/health/refusals.js";
import { h } from "../dom.js";
import { explained } from "../explained.js";
import { amount, amountField, box, choice, countField, field, form } from "../forms.js";
import { card, faint, folded, link, onDemand, row, rows } from "../parts.js";
import { randomId } from "../sdk.js";
import { go } from "../shell.js";
import { apart, t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { MODES, said } from "../words.js";
import { slotsIn } from "./hours.js";
import { feeOf, lengthOf, TIME_ZONE, whenOf } from "./labels.js";
import { httpsLink, ownLocations } from "./locations.js";
import { freeSlots, hasOwnPool, offerSlots, withdrawSlot } from "./pools.js";
import { step } from "./row.js";

/** @import { Typed } from "../forms.js" */
/** @import { FreeSlot } from "../model.js" */
/** @import { Session } from "../session.js" */
/** @import { Location } from "./locations.js" */

/** The contract's limit for one transaction. */
const SLOTS_MAX = 100;
/** A visit's payment channel has to end within a year of the booking. */
const AHEAD_DAYS_MAX = 360;
const WEEKS_MAX = 26;
const LOCATION_CHARS_MAX = 500;
const MINUTES_A_DAY = 480;
/** The portal replaces this in a video link with a name for each visit. */
const ROOM = "{room}";

/** @param {Session} me */
export async function timesPage(me) {
  const [free, locations, hasChoice] = await Promise.all([
    freeSlots(me, me.id),
    ownLocations(me),
    hasOwnPool(me),
    me.usesToken(),
  ]);
  const known = Object.entries(locations);
  const slotRow = (/** @type {FreeSlot} */ { slot, offer }) =>
    row(
      whenOf(slot),
      [
        lengthOf(slot),
        apart(locations[offer?.location ?? ""]?.text ?? said(MODES, slot.mode)),
        offer ? feeOf(offer.rate) : t("For open requests only"),
      ],
      step(t("Remove"), () => withdrawSlot(me, slot.id), false),
    );
  const content = [
    link("#/visits", t("Back to visits")),
    known.length > 0 && card(t("Publish times"), hoursForm(me, locations, free.at(-1)?.offer?.rate ?? 0, hasChoice)),
    card(
      t("Your locations"),
      rows(
        known,
        ([id, it]) => locationRow(me, id, it),
        t("Add an address or a video link, then publish times for it."),
      ),
    ),
    (known.length ? folded : card)(t("Add a location"), locationForm(me, randomId())),
    free.length > 0 && card(t("Not booked yet"), rows(free, slotRow, "")),
  ];
  return { title: t("Available times"), content };
}

/** @param {Session} me @param {string} id @param {Location} location */
function locationRow(me, id, location) {
  const shown = row(h("bdi", {}, location.text), [said(MODES, location.mode)]);
  shown.firstElementChild?.append(onDemand(t("Edit"), () => locationForm(me, id, location)));
  return shown;
}

/** @param {Session} me @param {string} id @param {Location} [old] */
function locationForm(me, id, old) {
  const help = t("This is not encrypted and goes into patients' calendars, so leave out department names.");
  const roomHelp = t(
    "In a video link, write {placeholder} in place of the room name, as in https://video.example/{placeholder}. Each visit then gets its own room.",
    { placeholder: ROOM },
  );
  const fields = [
    old
      ? faint(t("The change also applies to booked visits. Patients are not notified."))
      : choice(t("Type of visit"), "mode", Object.entries(MODES)),
    field(
      t("Address, video link or phone number"),
      "place",
      { maxlength: LOCATION_CHARS_MAX, value: old?.text, dir: "auto" },
      `${help} ${roomHelp}`,
    ),
  ];
  return form(fields, old ? t("Save") : t("Add location"), async (typed) => {
    const [mode, text] = [old?.mode ?? /** @type {Location["mode"]} */ (typed.text("mode")), typed.text("place")];
    if (mode === "video" && !httpsLink(text)) throw new Mistake(t("Enter a video link that starts with https://."));
    if (mode === "video" && !text.includes(ROOM)) throw new Mistake(roomHelp);
    await ownLocations(me, { [id]: { mode, text } });
    go(t("Location saved."));
  });
}

/** @param {Session} me @param {Record<string, Location>} locations @param {number} rate @param {boolean} hasChoice of pools */
function hoursForm(me, locations, rate, hasChoice) {
  const tomorrow = new Date(1000 * (me.now() + 86_400)).toLocaleDateString("sv");
  const fields = [
    choice(
      t("Where"),
      "location",
      Object.entries(locations).map(([id, it]) => [id, it.text]),
    ),
    h(
      "div",
      { class: "columns" },
      field(t("Date"), "date", { type: "date", value: tomorrow }),
      countField(t("Number of weeks"), "weeks", 1, 1, WEEKS_MAX),
      field(t("Start time"), "from", { type: "time", value: "09:00" }),
      field(t("End time"), "until", { type: "time", value: "12:00" }),
      countField(t("Minutes per visit"), "minutes", 30, 5, MINUTES_A_DAY),
      me.kept.usesToken && amountField(t("Fee per minute (CARE)"), "rate", (rate / 100).toFixed(2)),
    ),
    hasChoice &&
      box(
        t(
          "Offer these times to all patients in the network. Every organisation can then see the bookings, without names.",
        ),
        "shared",
        false,
      ),
    faint(t("Times are in your time zone ({zone}).", { zone: TIME_ZONE })),
  ];
  return form(fields, t("Publish"), async (typed) => {
    const offer = { location: typed.text("location"), rate: Number(amount(typed.text("rate") || "0")) };
    const slots = typedSlots(me, typed).map((it) => ({ ...it, id: randomId(), mode: locations[offer.location].mode }));
    await ensureProfile(me, offer.rate);
    await offerSlots(me, slots, offer, typed.has("shared")).catch(
      explained(STATE, t("These times overlap with times that you have already published.")),
    );
    go(t("Times published: {count}", { count: slots.length }));
  });
}

/** @param {Session} me @param {Typed} typed */
function typedSlots(me, typed) {
  const [date, from, until, minutes, weeks] = ["date", "from", "until", "minutes", "weeks"].map(typed.text);
  const slots = slotsIn({ date, from, until, minutes: Number(minutes), weeks: Number(weeks) });
  if (!slots) throw new Mistake(t("The clocks change at this time. Choose another start or end time."));
  if (!slots.length) throw new Mistake(t("No visit fits between the start time and the end time."));
  if (slots.length > SLOTS_MAX)
    throw new Mistake(
      t("You can publish up to {count} times at once. Choose fewer weeks or hours.", { count: SLOTS_MAX }),
    );
  if (slots.some(({ start }) => start <= me.now() || start > me.now() + AHEAD_DAYS_MAX * 86_400))
    throw new Mistake(t("Choose times in the future, within the next {count} days.", { count: AHEAD_DAYS_MAX }));
  return slots;
}

/** The contract needs a profile, whose rate cannot be zero. That rate does not apply to the times published here. @param {Session} me @param {number} rate */
async function ensureProfile(me, rate) {
  const { getProfile, setProfile } = me.contracts.appointments;
  if (await getProfile(me.id).catch(unlessAbsent)) return;
  const languages = [...new Set([document.documentElement.lang, "en"])];
  await setProfile({ dailyCap: MINUTES_A_DAY, inNetwork: [], languages, rate: Math.max(1, rate) });
}
