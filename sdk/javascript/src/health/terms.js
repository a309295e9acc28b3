// The terms of a grant: which records they cover, and whether two consents say the same.

/** @import { Grant, NewGrant, Record } from "./model.js" */

/** @param {Grant} grant @param {Record} record */
export function inScope({ scope }, { id, tags, created }) {
  const tagged = (/** @type {string[]} */ some) => some.some((tag) => tags.includes(tag));
  return (
    (!scope.records.length || scope.records.includes(id)) &&
    (!scope.tags.length || tagged(scope.tags)) &&
    !scope.exceptRecords.includes(id) &&
    !tagged(scope.exceptTags) &&
    (scope.createdFrom ?? created) <= created &&
    created < (scope.createdUntil ?? Number.POSITIVE_INFINITY)
  );
}

/** The terms without the period, as a text that does not depend on the order of their lists. The Rust SDK writes the same text. @param {Omit<NewGrant, "id" | "until"> | Grant} grant */
export function termsOf({ effect, grantee, verbs, purposes, scope, delegate }) {
  const set = (/** @type {string[] | null | undefined} */ words) => [...new Set(words)].sort().join(",");
  const { subject, group, org, role } = Object(grantee);
  const lists = [verbs, purposes, scope?.records, scope?.exceptRecords, scope?.tags, scope?.exceptTags];
  const to = [subject, group, org, role].join(",");
  return [effect ?? "permit", to, ...lists.map(set), scope?.createdFrom, scope?.createdUntil, delegate ?? 0].join(" ");
}
