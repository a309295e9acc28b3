// Who pays what of a claim. The rules stand in `chaincode/health/src/claims/adjudication.rs`; the peers compute the same, and a
// decision counts only if its commitment is theirs, so the order of fields matters.

/** @import { Terms } from "../health/model.js" */
/** @typedef {{ tag: string, diagnoses: string[], charge: number, units: number, minutes: number }} Line without units, one more code of the line before */
/** @typedef {{ tag: string, allowed: number, copay: number, deductible: boolean, authorisation: boolean, excluded: boolean }} Service */
/** @typedef {{ salt: string, services: Service[], excluded: string[] }} Schedule */
/** @typedef {{ deductible: number, outOfPocket: number }} Paid by a member in a year */
/** @typedef {{ terms: Terms, schedule: Schedule, isInNetwork: boolean, isLate: boolean, authorised: string[] }} Rules */
/** @typedef {ReturnType<typeof blank>} Share of one service, in minor units */

const BASIS = 10_000n;

/** @param {Rules} rules @param {Line[]} lines @param {Paid} before */
export function adjudicate(rules, lines, before) {
  const paid = { ...before };
  const shares = services(lines).map((codes) => {
    const share = shareOf(rules, codes[0], strictest(rules, codes), paid);
    paid.deductible += share.deductible;
    paid.outOfPocket += costOf(share);
    return share;
  });
  const sum = (/** @type {"submitted" | "insurer" | "patient" | "writeOff"} */ part) =>
    shares.reduce((all, it) => all + it[part], 0);
  return {
    lines: shares,
    totals: {
      submitted: sum("submitted"),
      insurer: sum("insurer"),
      patient: sum("patient"),
      writeOff: sum("writeOff"),
    },
    deductible: paid.deductible - before.deductible,
    outOfPocket: paid.outOfPocket - before.outOfPocket,
  };
}

/** Each service with the lines of all its codes. @template {Line} L @param {L[]} lines */
export function services(lines) {
  /** @type {L[][]} */
  const all = [];
  for (const line of lines) {
    const isCode = all.length && !(line.units || line.charge || line.minutes || line.diagnoses.length);
    isCode ? all[all.length - 1].push(line) : all.push([line]);
  }
  return all;
}

/** The rules for all codes of a service as one. @param {Rules} rules @param {Line[]} codes @returns {Omit<Service, "tag"> | undefined} */
function strictest({ schedule, authorised }, codes) {
  const named = schedule.services.filter((service) => codes.some((it) => it.tag === service.tag));
  if (!named.length) return undefined;
  return {
    allowed: Math.min(...named.map((it) => it.allowed)),
    copay: Math.max(...named.map((it) => it.copay)),
    deductible: named.some((it) => it.deductible),
    authorisation: named.some((it) => it.authorisation && !authorised.includes(it.tag)),
    excluded: named.some((it) => it.excluded),
  };
}

/** @param {Rules} rules @param {Line} line @param {ReturnType<typeof strictest>} service @param {Paid} paid @returns {Share} */
function shareOf(rules, line, service, paid) {
  const { terms, schedule } = rules;
  const bps = rules.isInNetwork ? terms.coinsuranceBps : terms.outsideBps;
  const writtenOff = (/** @type {string} */ reason) => ({ ...blank(line, reason), writeOff: line.charge });
  const uncovered = (/** @type {string} */ reason) => ({
    ...blank(line, reason),
    uncovered: line.charge,
    patient: line.charge,
  });
  if (rules.isLate) return writtenOff("late");
  if (service?.excluded || line.diagnoses.some((it) => schedule.excluded.includes(it))) return uncovered("excluded");
  if (!service && terms.unscheduled === "none") return uncovered("notCovered");
  if (typeof bps !== "number") return uncovered("outside");
  return service?.authorisation ? writtenOff("unauthorised") : covered(rules, line, service, bps, paid);
}

/** @param {Rules} rules @param {Line} line @param {ReturnType<typeof strictest>} service @param {number} bps @param {Paid} paid */
function covered({ terms, isInNetwork }, line, service, bps, paid) {
  const share = blank(line, "covered");
  share.allowed = service ? Math.min(service.allowed * line.units, line.charge) : line.charge;
  const aboveAllowed = line.charge - share.allowed;
  share[isInNetwork ? "writeOff" : "uncovered"] = aboveAllowed;
  share.copay = Math.min(service?.copay ?? 0, share.allowed);
  const [rest, missing] = [share.allowed - share.copay, Math.max(0, terms.deductible - paid.deductible)];
  share.deductible = service?.deductible === false ? 0 : Math.min(rest, missing);
  share.coinsurance = halfToEven(rest - share.deductible, bps);
  const { copay, deductible, coinsurance } = share;
  share.reasons.push(
    ...Object.entries({ aboveAllowed, copay, deductible, coinsurance }).flatMap(([name, it]) => (it ? [name] : [])),
  );
  cap(share, Math.max(0, (terms.outOfPocketMax ?? Number.POSITIVE_INFINITY) - paid.outOfPocket));
  return { ...share, insurer: share.allowed - costOf(share), patient: costOf(share) + share.uncovered };
}

/** @param {Share} share @param {number} most */
function cap(share, most) {
  if (costOf(share) > most) share.reasons.push("maximum");
  for (const part of /** @type {const} */ (["coinsurance", "deductible", "copay"]))
    share[part] -= Math.min(share[part], Math.max(0, costOf(share) - most));
}

/** @param {Share} share */
const costOf = ({ copay, deductible, coinsurance }) => copay + deductible + coinsurance;

/** @param {number} amount @param {number} bps */
function halfToEven(amount, bps) {
  const product = BigInt(amount) * BigInt(bps);
  const [whole, twiceTheRest] = [product / BASIS, 2n * (product % BASIS)];
  return Number(whole) + Number(twiceTheRest > BASIS || (twiceTheRest === BASIS && whole % 2n === 1n));
}

/** @param {Line} line @param {string} reason */
const blank = (line, reason) => ({
  submitted: line.charge,
  allowed: 0,
  copay: 0,
  deductible: 0,
  coinsurance: 0,
  uncovered: 0,
  patient: 0,
  insurer: 0,
  writeOff: 0,
  reasons: [reason],
});
