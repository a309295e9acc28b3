// Test data that others have published; a test whose data are missing says so.

import { appendFileSync, existsSync } from "node:fs";
import { resolve } from "node:path";
import { test } from "node:test";

export const DATA = resolve(
  process.env.CARECORD_TESTDATA ?? new URL("../../../../shared/data", import.meta.url).pathname,
);

export function withData(name, file, work) {
  const isThere = existsSync(`${DATA}/${file}`);
  const list = process.env.CARECORD_LEFT_OUT;
  if (!isThere && list) appendFileSync(list, `left out: ${file}\n`);
  test(name, { skip: !isThere && `the test data has no ${file}` }, () => work(`${DATA}/${file}`));
}
