/** `node interop/connect/connect-databases/record-offsets.ts COMMIT` stores the offsets of a release's change capture. */
import assert from 'node:assert/strict';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { olderRelease } from '../../harness/programs/older-release.ts';
import { type captureHistory, type Offsets, TABLE } from './capture-history.ts';
import { captureOf } from './examples.ts';
import { startSqlServer } from './sql-servers.ts';

const [release = assert.fail('name the commit of a release')] = process.argv.slice(2);
const bin = await olderRelease(release);
if (!bin.ok) assert.fail(bin.missing);
const copy = join(bin.value, '../capture-history.ts');
copyFileSync(join(import.meta.dirname, 'capture-history.ts'), copy);
const released: { captureHistory: typeof captureHistory } = await import(copy);
const recorded: Record<string, Offsets> = {};
for (const kind of ['postgresql', 'mariadb', 'mysql'] as const) {
  await using server = await startSqlServer(kind);
  recorded[kind] = await released.captureHistory(server.sql, captureOf(server, TABLE));
}
const file = join(import.meta.dirname, `../../../vectors/released/${release}-capture.json`);
writeFileSync(file, `${JSON.stringify(recorded, null, 2)}\n`);
