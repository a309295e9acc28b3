// A FHIR server with a vendor's rules. Like all three vendors, it has no $everything and no history, and a search must
// name a patient.

import { randomUUID } from "node:crypto";
import { Exports } from "./export.js";
import { listen, outcome, refusal } from "./http.js";
import { Login } from "./login.js";

/**
 * @typedef {import("./http.js").Answer} Answer
 * @typedef {object} Vendor
 * @property {string} name
 * @property {string} path Of the base URL.
 * @property {{ path: string, method: "jwt" | "secret", allowsWildcards: boolean, requestsMax?: number }} login
 * @property {string[]} types Those in the CapabilityStatement.
 * @property {(type: string) => string[]} parameters The search parameters of a type, besides `_id` and `_count`.
 * @property {(key: string, type: string) => string} id
 * @property {(token: string) => object} nextPage The parameters that the next link has.
 * @property {(type: string, query: URLSearchParams, unknown: string[]) => Answer | undefined} refuseSearch
 * @property {(resource: any) => Answer | undefined} [refuseRead] Such a resource is in no search or export either.
 * @property {Answer} forbidden The answer for a type whose permission was withdrawn.
 * @property {Answer} notJson The answer to a request that does not accept JSON.
 * @property {(type: string, matches: any[], unknown: string[]) => object[]} [issues] Added to a search's Bundle.
 * @property {(resource: any) => boolean} [isSearchable]
 * @property {{ types: string[], redirects?: boolean, outcomes?: (ehr: Ehr) => object[] }} export
 * @property {object} chart How the vendor's charts differ: see chart.js.
 * @property {Record<"search" | "bulk", { must: string[], may: string[] }>} missing Types that the reader is told of.
 * @property {(ehr: Ehr) => string[]} [options] Further options of `carecord sync`.
 * @property {(ehr: Ehr) => Answer | undefined} [interrupt] Called once in the middle of each round.
 */

const PAGE_SIZE = 3;
const INTERRUPTED_REQUEST = 6;

export class Ehr {
  /** By `Type/id`. */
  resources = new Map();
  /** Types that the client may no longer read. */
  withdrawn = new Set();
  /** What the client did that it must never do. */
  faults = [];
  #exports = new Exports(this);
  #pages = new Map();
  #servers = [];
  #requests = 0;

  /** @param {Vendor} vendor */
  constructor(vendor) {
    this.vendor = vendor;
    this.login = new Login(vendor.login);
  }

  async start() {
    const [fhir, login] = [await listen((it) => this.#answer(it)), await listen((it) => this.login.answer(it))];
    this.#servers = [fhir, login, await this.#exports.start()];
    this.base = fhir.origin + this.vendor.path;
    this.tokenUrl = login.origin + this.vendor.login.path;
    return this;
  }

  close = () => this.#servers.map((it) => it.close());

  beginRound() {
    this.#requests = 0;
    this.login.requests = 0;
  }

  put(resource, time = Date.now()) {
    const name = `${resource.resourceType}/${resource.id}`;
    const versionId = `${Number(this.resources.get(name)?.meta.versionId ?? 0) + 1}`;
    this.resources.set(name, { ...resource, meta: { versionId, lastUpdated: new Date(time).toISOString() } });
  }

  /** The resources of a type that the client may have. */
  readable(type) {
    const all = [...this.resources.values()].filter((it) => it.resourceType === type);
    return this.withdrawn.has(type) ? [] : all.filter((it) => !this.vendor.refuseRead?.(it));
  }

  #answer(request) {
    const { url, headers } = request;
    const path = decodeURIComponent(url.pathname).slice(this.vendor.path.length + 1);
    const [type, id, ...more] = path.split("/");
    if (path === ".well-known/smart-configuration")
      return [200, { token_endpoint: this.tokenUrl }, { "content-type": "application/json" }];
    const isDownload = type === "Binary" || type === "bulk-export";
    if (!isDownload && !headers.accept?.includes("json")) return this.vendor.notJson;
    if (path === "metadata") return [200, this.#capabilities()];
    const interruption = ++this.#requests === INTERRUPTED_REQUEST && this.vendor.interrupt?.(this);
    if (interruption) return interruption;
    if (!this.login.admits(headers)) return [401, "", { "www-authenticate": 'Bearer error="invalid_token"' }];
    const exported = this.#exports.answer(path, request);
    if (exported) return exported;
    if (!this.vendor.types.includes(type) || more.length > 0 || /^[$_]/.test(id)) return [404];
    if (this.withdrawn.has(type)) return this.vendor.forbidden;
    return id ? this.#read(path, headers) : this.#search(type, url.searchParams);
  }

  #capabilities() {
    const resource = this.vendor.types.map((type) => ({
      type,
      interaction: (type === "Binary" ? ["read"] : ["read", "search-type"]).map((code) => ({ code })),
      searchParam: ["_id", ...this.vendor.parameters(type)].map((name) => ({ name })),
    }));
    return { resourceType: "CapabilityStatement", fhirVersion: "4.0.1", rest: [{ mode: "server", resource }] };
  }

  #read(name, { accept = "" }) {
    const resource = this.resources.get(name);
    if (!resource) return refusal(404, "not-found", "A resource with that id does not exist.");
    const refused = this.vendor.refuseRead?.(resource);
    if (refused || resource.resourceType !== "Binary" || accept.includes("application/fhir+json"))
      return refused ?? [200, resource];
    if (!accept.includes(resource.contentType) && !accept.includes("*/*")) return [406];
    return [200, Buffer.from(resource.data, "base64"), { "content-type": resource.contentType }];
  }

  #search(type, query) {
    const { vendor } = this;
    const rest = [...query.values()].map((it) => this.#pages.get(it)).find(Boolean);
    if (rest) return this.#page(type, query, rest);
    const known = ["_id", "_count", ...vendor.parameters(type)];
    const unknown = [...query.keys()].filter((it) => !known.includes(it));
    const refused = vendor.refuseSearch(type, query, unknown);
    if (refused) return refused;
    const criteria = [...query].filter(([name]) => known.includes(name) && name in MATCHES);
    const namesPatient = ([name, value]) => ["patient", "_id", "identifier"].includes(name) && !value.endsWith("|");
    if (!criteria.some(namesPatient)) return refusal(400, "required", "A required search parameter is missing.");
    const matches = this.readable(type)
      .filter((it) => vendor.isSearchable?.(it) ?? true)
      .filter((it) => criteria.every(([name, values]) => values.split(",").some((value) => MATCHES[name](it, value))));
    return this.#page(type, query, matches, vendor.issues?.(type, matches, unknown));
  }

  #page(type, query, matches, issues = []) {
    const [link, token] = [[], randomUUID()];
    if (matches.length > PAGE_SIZE) {
      this.#pages.set(token, matches.slice(PAGE_SIZE));
      const next = new URLSearchParams({ patient: query.get("patient"), ...this.vendor.nextPage(token) });
      link.push({ relation: "next", url: `${this.base}/${type}?${next}` });
    }
    const entry = matches
      .slice(0, PAGE_SIZE)
      .map((resource) => ({ fullUrl: `${this.base}/${type}/${resource.id}`, resource, search: { mode: "match" } }));
    if (issues.length > 0)
      entry.push({ fullUrl: `urn:uuid:${randomUUID()}`, resource: outcome(...issues), search: { mode: "outcome" } });
    link.push({ relation: "self", url: `${this.base}/${type}?${query}` });
    return [200, { resourceType: "Bundle", type: "searchset", link, ...(entry.length > 0 && { entry }) }];
  }
}

const isToken = (value, system, code) => [code, `${system}|${code}`].includes(value);
const hasCode = (concepts, value) =>
  [concepts ?? []].flat().some((it) => it.coding?.some(({ system, code }) => isToken(value, system, code)));

const MATCHES = {
  _id: (it, value) => it.id === value,
  patient: (it, value) =>
    (it.subject ?? it.patient ?? it.beneficiary)?.reference === `Patient/${value.split("/").at(-1)}`,
  identifier: (it, value) => it.identifier.some((own) => isToken(value, own.system, own.value)),
  category: (it, value) => hasCode(it.category, value),
  code: (it, value) => hasCode(it.code, value),
  intent: (it, value) => it.intent === value,
  status: (it, value) => it.status === value,
  _lastUpdated: (it, value) => Date.parse(it.meta.lastUpdated) >= Date.parse(value.slice(2)) === value.startsWith("g"),
};
