/** The sink's contract with SQLite. `interop/` has those of the sinks and the source with servers. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import test from 'node:test';
import { type Place, sinkContract, type ValueType } from '@odradek/connect/testing';
import { testContract } from '../testing/contract-tests.ts';
import { readJson } from '../testing/contracts.ts';
import { jdbcSink } from './sink.ts';

const NO_SERVER = 'SQLite has no connection';

function parsed(type: ValueType, cell: unknown): unknown {
  if (cell === null) return null;
  if (type === 'boolean') return cell === 1n;
  if (type === 'array' || type === 'map' || type === 'struct') return readJson(String(cell));
  if (type === 'date') return new Date(String(cell));
  if (type === 'time') return new Date(`1970-01-01T${cell}Z`);
  return type === 'timestamp' ? new Date(`${String(cell).replace(' ', 'T')}Z`) : cell;
}

test('the sink keeps the contract with SQLite', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'contract-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const pathOf = ({ name }: Place): string => join(folder, name);
  const contract = sinkContract({
    connector: jdbcSink,
    prepare: (place) => ({
      'connection.url': `jdbc:sqlite:${pathOf(place)}`,
      'auto.create': 'true',
      'retry.backoff.ms': '10',
    }),
    read(place) {
      using database = new DatabaseSync(pathOf(place), { readBigInts: true });
      const rows = database.prepare(`SELECT * FROM ${place.name}`).all();
      return rows.map((row) => ({
        id: row['id'],
        ...Object.fromEntries(
          place.types.map((type) => [`${type}_value`, parsed(type, row[`${type}_value`])]),
        ),
      }));
    },
    replace(place) {
      using database = new DatabaseSync(pathOf(place));
      database.exec(`DROP TABLE ${place.name}`);
    },
    describe: (place) => existsSync(pathOf(place)),
    leavesOut: ({ value }) => (Object.is(value, -0) ? 'negative zero is stored as 0' : undefined),
    exempt: {
      outage: NO_SERVER,
      status: NO_SERVER,
      validation: NO_SERVER,
    },
  });
  await testContract(t, contract);
});
