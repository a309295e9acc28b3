// What /proc says about the processes of the check's own PID namespace.

import { readdirSync, readFileSync, readlinkSync, writeFileSync } from "node:fs";

/** A process, a thread or a descriptor can go away while it is read. @template T @param {() => T} read @param {T} otherwise */
function unlessGone(read, otherwise) {
  try {
    return read();
  } catch (error) {
    if (["ENOENT", "ESRCH"].includes(error.code)) return otherwise;
    throw error;
  }
}

/** Those of all processes but the check itself, also of zombies. */
export const processIds = () =>
  readdirSync("/proc")
    .map(Number)
    .filter((pid) => pid > 1 && pid !== process.pid);

/** @param {number} pid */
export const commandLine = (pid) => unlessGone(() => readFileSync(`/proc/${pid}/cmdline`, "utf8"), "");

/** Whether any of its threads runs, waits for a core, or waits for the disk. @param {number} pid */
export function isAtWork(pid) {
  for (const thread of unlessGone(() => readdirSync(`/proc/${pid}/task`), [])) {
    const stat = unlessGone(() => readFileSync(`/proc/${pid}/task/${thread}/stat`, "latin1"), "");
    if (/\) [RD] /.test(stat)) return true;
  }
  return false;
}

/** Fails if the process has exited. Memory is in KiB, and leaves out mapped files. @param {string} name @param {number} pid */
export function usageOf(name, pid) {
  const status = unlessGone(() => readFileSync(`/proc/${pid}/status`, "utf8"), "");
  if (!status.includes("RssAnon")) throw new Error(`${name} has exited`);
  const field = (/** @type {string} */ key) => Number(status.match(`${key}:\\s+(\\d+)`)?.[1]);
  const descriptors = readdirSync(`/proc/${pid}/fd`);
  const targets = descriptors.map((descriptor) => unlessGone(() => readlinkSync(`/proc/${pid}/fd/${descriptor}`), ""));
  return {
    threads: field("Threads"),
    // RocksDB keeps its table files open up to a limit, and their number follows the data.
    descriptors: targets.filter((target) => !target.endsWith(".sst")).length,
    connections: targets.filter((target) => target.startsWith("socket:")).length,
    "resident memory": field("RssAnon") + field("VmSwap"),
  };
}

/** Asks heap.c for reports. @param {number} pid */
export const watchHeap = (pid) => writeFileSync(`${process.env.SOAK_HEAPS}/${pid}`, "");

/** The KiB that heap.c has last reported, if it runs in that process. @param {number} pid */
export function heapOf(pid) {
  const reported = readFileSync(`${process.env.SOAK_HEAPS}/${pid}`, "latin1");
  return reported ? { heap: Number(reported) } : {};
}
