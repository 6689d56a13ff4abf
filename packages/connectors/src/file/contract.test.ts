import {
  appendFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { type Place, sinkContract, sourceContract } from '@odradek/connect/testing';
import { testContract } from '../testing/contract-tests.ts';
import { lines, readJson, startConverters } from '../testing/contracts.ts';
import { fileSink } from './sink.ts';
import { fileSource } from './source.ts';

const folder = mkdtempSync(join(tmpdir(), 'contract-'));
test.after(() => rmSync(folder, { recursive: true }));
const pathOf = ({ name }: Place): string => join(folder, `${name}.ndjson`);
const NO_SERVER = 'a file has no connection';
const shared = {
  replace(place: Place) {
    rmSync(pathOf(place));
    writeFileSync(pathOf(place), '');
  },
  describe: () => readdirSync(folder).map((name) => [name, readFileSync(join(folder, name))]),
  exempt: {
    outage: NO_SERVER,
    status: NO_SERVER,
    validation: 'the task may run on another machine than the validation',
  },
};

test('the source keeps the contract', (t) =>
  testContract(
    t,
    sourceContract({
      ...shared,
      connector: fileSource,
      prepare: (place) => ({
        file: pathOf(place),
        topic: place.name,
        format: 'ndjson',
        'poll.interval.ms': '10',
      }),
      write: (place, rows) => appendFileSync(pathOf(place), lines(rows)),
    }),
  ));

test('the sink keeps the contract', async (t) => {
  await using registry = await startConverters();
  await testContract(
    t,
    sinkContract({
      ...shared,
      connector: fileSink,
      converters: registry.converters,
      prepare: (place) => ({ file: pathOf(place), format: 'ndjson' }),
      read: (place) => readFileSync(pathOf(place), 'utf8').split('\n').slice(0, -1).map(readJson),
    }),
  );
});
