// A client of `carecord fhir serve`, for tests.

import { utf8 } from "../../javascript/src/index.js";

/** Starts the FHIR API as `user`. */
export async function api(net, user, ...options) {
  const server = net.start("fhir", "serve", "--port", "0", "--as", user, ...options);
  const served = await server.next();
  const call = async (path, { token = served.token, body, method = body ? "POST" : "GET", headers } = {}) => {
    const answer = await fetch(new URL(path, `${served.url}/`), {
      method,
      headers: { authorization: `Bearer ${token}`, ...headers },
      body: JSON.stringify(body),
    });
    const text = await answer.text();
    const lines = text.split("\n").flatMap((it) => (it ? [JSON.parse(it)] : []));
    return { status: answer.status, headers: answer.headers, text, json: lines[0], lines };
  };
  /** The resources of a Bundle that have this search mode. */
  const found = async (path, more, mode = "match") => {
    const { json, text } = await call(path, more);
    if (json.resourceType !== "Bundle") throw new Error(`${path}: ${text}`);
    return (json.entry ?? []).filter((it) => it.search.mode === mode).map((it) => it.resource);
  };
  /** The lines of an export's `output`, `deleted` and `error` files. */
  const exported = async (path, { token, body } = {}) => {
    const status = (await call(path, { token, body })).headers.get("content-location");
    const { json: manifest, text } = await call(status, { token });
    if (!manifest.output) throw new Error(`${path}: ${text}`);
    const lines = async (files) =>
      (await Promise.all(files.map((it) => call(it.url, { token })))).flatMap((it) => it.lines);
    const [output, deleted, error] = await Promise.all([manifest.output, manifest.deleted, manifest.error].map(lines));
    return { status, manifest, output, deleted, error };
  };
  return { ...served, kill: server.kill, call, found, exported };
}

/** A record that holds these resources, with the addresses that synchronisation gives them. */
export const record = (resources, more) =>
  utf8(
    JSON.stringify({
      resourceType: "Bundle",
      type: "collection",
      entry: resources.map((resource) => ({
        fullUrl: `https://ehr.invalid/${resource.resourceType}/${resource.id}`,
        resource,
      })),
      ...more,
    }),
  );
