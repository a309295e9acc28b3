// Bulk Data export of one Group. None of the three vendors exports all patients.

import { randomUUID } from "node:crypto";
import { gzipSync } from "node:zlib";
import { listen, ndjson, refusal } from "./http.js";

export const GROUP = "consented";
const LINES_PER_FILE = 8;
const NDJSON = { "content-type": "application/fhir+ndjson" };

export class Exports {
  #ehr;
  #jobs = new Map();
  #files = new Map();
  #storage;

  /** @param {import("./server.js").Ehr} ehr */
  constructor(ehr) {
    this.#ehr = ehr;
  }

  /** Starts the object storage to which a vendor may redirect downloads. */
  async start() {
    this.#storage = await listen(({ url, headers }) => {
      if (headers.authorization) this.#ehr.faults.push("the access token was sent to the object storage");
      if (headers.authorization || url.searchParams.get("signature") !== "a/b+c") return [400, "<Error/>"];
      return [200, gzipSync(this.#files.get(url.pathname.slice(1))), { ...NDJSON, "content-encoding": "gzip" }];
    });
    return this.#storage;
  }

  /** @param {string} path @param {import("./http.js").Request} request @returns {import("./http.js").Answer | undefined} */
  answer(path, request) {
    const [, kind, id] = /^bulk-export\/(jobs|files)\/(.+)/.exec(path) ?? [];
    if (path === `Group/${GROUP}/$export`) return this.#kickOff(request);
    if (kind === "jobs" && this.#jobs.has(id)) return this.#status(id, request);
    if (kind === "files" && this.#files.has(id)) return this.#download(id);
  }

  #kickOff({ url, headers }) {
    const { vendor, base } = this.#ehr;
    if (!headers.prefer?.includes("respond-async"))
      return refusal(400, "required", "Prefer: respond-async is required.");
    if ([...this.#jobs.values()].some((it) => !it.isDone))
      return refusal(429, "throttled", "An export is in progress.");
    const wanted = url.searchParams.get("_type")?.split(",") ?? vendor.export.types;
    if (wanted.some((it) => !vendor.export.types.includes(it)))
      return refusal(400, "invalid", "_type is not supported.");
    const since = Date.parse(url.searchParams.get("_since")) || 0;
    const filesOf = (type) => {
      const resources = this.#ehr.readable(type).filter((it) => Date.parse(it.meta.lastUpdated) > since);
      return this.#listed(type, resources);
    };
    const manifest = {
      transactionTime: new Date().toISOString(),
      request: url.href,
      requiresAccessToken: true,
      output: wanted.flatMap(filesOf),
      error: this.#listed("OperationOutcome", vendor.export.outcomes?.(this.#ehr) ?? []),
    };
    const id = randomUUID();
    this.#jobs.set(id, { manifest, isDone: false });
    return [202, "", { "content-location": `${base}/bulk-export/jobs/${id}` }];
  }

  /** Stores resources in files, and returns the manifest's entries for them. */
  #listed(type, resources) {
    return Array.from({ length: Math.ceil(resources.length / LINES_PER_FILE) }, (_, at) => {
      const id = randomUUID();
      this.#files.set(id, ndjson(resources.slice(at * LINES_PER_FILE, (at + 1) * LINES_PER_FILE)));
      return { type, url: `${this.#ehr.base}/bulk-export/files/${id}` };
    });
  }

  #status(id, { method }) {
    const job = this.#jobs.get(id);
    if (method === "DELETE") return this.#jobs.delete(id) && [202];
    if (job.isDone) return [200, job.manifest, { "content-type": "application/json" }];
    job.isDone = true;
    return [202, "", { "x-progress": "in-progress", "retry-after": "1" }];
  }

  #download(id) {
    if (!this.#ehr.vendor.export.redirects) return [200, this.#files.get(id), NDJSON];
    return [307, "", { location: `${this.#storage.origin}/${id}?signature=a%2Fb%2Bc` }];
  }
}
