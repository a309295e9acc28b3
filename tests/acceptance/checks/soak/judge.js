// Decides from the readings of a run whether anything grows with time. It reads nothing else.
//
// All readings are taken in quiet periods, so like is compared with like. No rule looks at a single reading or at a duration, because
// on a busy machine a call times out now and then, and a peer follows another orderer for a while.

/** @typedef {import("./network.js").Reading & { seconds: number }} Reading with the network's time */
/**
 * @typedef {object} Quiet one quiet period
 * @property {Reading[]} readings
 * @property {Record<string, number>} growth by how many bytes each file changed between the first reading and the last
 */

const DAY_SECONDS = 86_400;
const KIB = 1024;
/** A count may rise by this much, as when a connection is first needed late. */
const COUNT_SLACK = 2;
/** KiB by which a process may grow in most cycles. Resident memory includes what the allocator or V8 keeps for later. */
const MEMORY_SLACK = { heap: 96, "JavaScript heap": 256, "resident memory": 1024 };
/** A node's caches fill with transactions, by at most these KiB for each. */
const CACHED_PER_TRANSACTION = 48;
/** The KiB at which they are full: write buffers, block caches, recent blocks, and the stages that `tx explain` shows. */
const CACHES = { peer: 64 * KIB, orderer: 24 * KIB };
/** The bytes that one transaction of a quiet period may add to a host, and those that a quiet period may add by itself. */
const DISK = {
  data: { perTransaction: 24 * KIB, slack: 32 * KIB },
  logs: { perTransaction: 512, slack: 4 * KIB },
  "other files": { perTransaction: 0, slack: 256 },
};
/** 100 health probes, and sync's 24 heartbeats. */
const IDLE_TRANSACTIONS_A_DAY = 124;
/** A peer that leaves an orderer loses the blocks that were on their way. */
const RESENT_SHARE_MAX = 0.05;

/** @param {number[]} values */
const total = (values) => values.reduce((sum, value) => sum + value, 0);

/** @param {number[]} values @param {number} share */
const quantile = (values, share) => values.toSorted((a, b) => a - b)[Math.floor((values.length - 1) * share)];

/** @param {Quiet} quiet */
const lastOf = ({ readings }) => readings[readings.length - 1];

/** @param {Reading} reading @param {string} member */
const transactionsAt = (reading, member) => total(Object.values(reading.ledgers[member].transactions));

/**
 * Returns what is wrong, and the figures of the run.
 * @param {Quiet[]} periods the last one of the warm-up, and then one for each cycle
 */
export function judge(periods) {
  const wrong = [];
  const memory = [];
  const { gauges, ledgers } = lastOf(periods[0]);
  for (const [name, resources] of Object.entries(gauges)) {
    for (const resource of Object.keys(resources)) {
      const values = periods.map(({ readings }) => readings.map((reading) => reading.gauges[name][resource]));
      if (resource in MEMORY_SLACK) {
        const grown = steadyGrowth(values);
        const allowed = MEMORY_SLACK[resource] * (periods.length - 1) + cacheGrowthMax(name, periods);
        if (grown > allowed) wrong.push(`${name}: ${resource} grew by ${grown} KiB, of ${allowed} allowed`);
        memory.push({ name, resource, grown, allowed });
      } else {
        const levels = risingLevels(values.slice(1));
        if (levels) wrong.push(`${name}: ${resource} grew from ${levels.join(" to ")}`);
      }
    }
  }
  for (const member of Object.keys(ledgers)) wrong.push(...diskGrowth(member, periods.slice(1)));
  const idle = idleTransactions(periods.slice(1));
  if (idle.count > idle.allowed) wrong.push(`an idle channel got ${idle.perDay} transactions a day`);
  const blocks = blockDeliveries(lastOf(periods[0]), lastOf(periods[periods.length - 1]));
  if (Math.abs(blocks.sent - blocks.committed) > blocks.committed * RESENT_SHARE_MAX)
    wrong.push(`${blocks.sent} blocks were sent for the ${blocks.committed} that the peers committed`);
  return { wrong, memory, idle, blocks };
}

/**
 * A count leaks if it is higher in each third of the run than in the one before, and ends above its usual range in the first.
 * Returns the medians of the thirds in that case. One step, however large, is something that was first needed late.
 * @param {number[][]} values for each cycle
 */
function risingLevels(values) {
  const third = Math.floor(values.length / 3);
  const thirds = [values.slice(0, third), values.slice(third, -third), values.slice(-third)].map((part) => part.flat());
  const levels = thirds.map((part) => quantile(part, 0.5));
  const keepsRising = levels[0] < levels[1] && levels[1] < levels[2];
  return keepsRising && quantile(thirds[2], 0.25) > quantile(thirds[0], 0.75) + COUNT_SLACK ? levels : undefined;
}

/**
 * The median growth of the minimum from one cycle to the next, projected over the run. A process builds some large tables
 * once, when it first takes a backup or checks a certificate. The median leaves those steps out.
 * @param {number[][]} values for each cycle
 */
function steadyGrowth(values) {
  const minima = values.map((readings) => Math.min(...readings));
  const steps = minima.slice(1).map((minimum, index) => minimum - minima[index]);
  return quantile(steps, 0.5) * steps.length;
}

/** @param {string} name of a process @param {Quiet[]} periods */
function cacheGrowthMax(name, periods) {
  const [member, role] = name.split(" ");
  if (!(role in CACHES)) return 0;
  const before = transactionsAt(lastOf(periods[0]), member);
  const after = transactionsAt(lastOf(periods[periods.length - 1]), member);
  return Math.min((after - before) * CACHED_PER_TRANSACTION, CACHES[role]);
}

/** RocksDB's own diagnostic logs grow with each flush. They rotate, and main.js checks their size. @param {string} path */
export const isDatabaseLog = (path) => /\/LOG(\.old\.\d+)?$/.test(path);

/** @param {string} path */
export function kindOf(path) {
  if (path.includes("/data/")) return "data";
  return path.includes("/logs/") ? "logs" : "other files";
}

/** What grows in most quiet periods by more than their transactions explain. @param {string} member @param {Quiet[]} periods */
function diskGrowth(member, periods) {
  const wrong = [];
  for (const [kind, { perTransaction, slack }] of Object.entries(DISK)) {
    const counts = (/** @type {string} */ path) =>
      path.startsWith(`${member}/`) && kindOf(path) === kind && !isDatabaseLog(path);
    const unexplained = periods.map((quiet) => {
      const grown = total(Object.entries(quiet.growth).map(([path, bytes]) => (counts(path) ? bytes : 0)));
      const transactions = transactionsAt(lastOf(quiet), member) - transactionsAt(quiet.readings[0], member);
      return grown - transactions * perTransaction;
    });
    const usual = quantile(unexplained, 0.5);
    if (usual > slack) wrong.push(`${member}: ${kind} grew by ${usual} bytes more than the transactions explain`);
  }
  return wrong;
}

/** Those of the channel that got the most in the quiet periods. @param {Quiet[]} periods */
function idleTransactions(periods) {
  const days = total(periods.map((quiet) => lastOf(quiet).seconds - quiet.readings[0].seconds)) / DAY_SECONDS;
  let count = 0;
  for (const [member, { transactions }] of Object.entries(lastOf(periods[0]).ledgers)) {
    for (const channel of Object.keys(transactions)) {
      const at = (/** @type {Reading} */ reading) => reading.ledgers[member].transactions[channel];
      count = Math.max(count, total(periods.map((quiet) => at(lastOf(quiet)) - at(quiet.readings[0]))));
    }
  }
  // A period can begin just before one probe of each member.
  const boundaries = periods.length * Object.keys(lastOf(periods[0]).ledgers).length;
  return { count, allowed: days * IDLE_TRANSACTIONS_A_DAY + boundaries, perDay: Math.round(count / days) };
}

/** @param {Reading} first @param {Reading} last */
function blockDeliveries(first, last) {
  const heights = (/** @type {Reading} */ { ledgers }) =>
    total(Object.values(ledgers).flatMap((ledger) => Object.values(ledger.heights)));
  return { sent: last.blocksSent - first.blocksSent, committed: heights(last) - heights(first) };
}
