import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HttpError } from '@odradek/rest';
import * as fc from 'fast-check';
import { guidOf } from '../model/schema.ts';
import type { Catalog } from '../rules/catalog.ts';
import { deleteSubject, deleteVersion } from '../rules/delete.ts';
import { register } from '../rules/register.ts';
import { SchemaParser } from '../rules/schema-parser.ts';
import { record } from '../testing/api.ts';
import { decodeEntry, encodeEntry, type StoredRecord } from './entries.ts';
import { RegistryState } from './state.ts';

const step = fc.record({
  kind: fc.constantFrom('register', 'register', 'delete version', 'delete subject'),
  subject: fc.constantFrom('a', 'b', ':.c:a'),
  number: fc.integer({ min: 1, max: 3 }),
  permanent: fc.boolean(),
});
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

async function decide(catalog: Catalog, { kind, subject, number, permanent }: Step) {
  if (kind === 'delete subject') return deleteSubject(catalog.state, subject, { permanent });
  if (kind === 'delete version')
    return deleteVersion(catalog.state, { subject, version: number }, { permanent });
  return register(catalog, {
    schemaType: 'AVRO',
    ...record(`R${number}`),
    subject,
    normalize: false,
    force: false,
  });
}

function contentOf(state: RegistryState): unknown {
  return [
    state.subjects.map((subject) => state.versionsOf(subject)),
    state.highestIds,
    state.contexts,
  ];
}

test('a compacted topic gives the same state, and no id ever means two schemas', async () => {
  const property = fc.property(fc.array(step, { minLength: 20, maxLength: 60 }), async (steps) => {
    const state = new RegistryState();
    const catalog: Catalog = { state, parser: new SchemaParser(state), defaultLevel: 'NONE' };
    const log: StoredRecord[] = [];
    const schemasById = new Map<string, string>();
    for (const each of steps) {
      const decision = await decide(catalog, each).catch((error) =>
        assert.ok(error instanceof HttpError),
      );
      for (const entry of decision?.entries ?? []) {
        log.push(encodeEntry(entry));
        state.apply(decodeEntry(log.at(-1)!)!);
        if (entry.type !== 'version') continue;
        const { subject, id, schema } = entry.version;
        const key = `${subject.startsWith(':')} ${id}`;
        assert.equal(schemasById.get(key) ?? schema, schema);
        schemasById.set(key, schema);
      }
    }
    const restored = new RegistryState();
    for (const stored of log) {
      const isKept =
        stored.value !== null && log.findLast(({ key }) => key === stored.key) === stored;
      if (isKept) restored.apply(decodeEntry(stored)!);
    }
    assert.deepEqual(contentOf(restored), contentOf(state));
  });
  await fc.assert(property, { seed: 19, numRuns: 150 });
});

test('the GUID of a plain schema is the MD5 of its text', () => {
  assert.equal(
    guidOf({ schemaType: 'AVRO', schema: '"string"' }),
    '095d71cf-1255-6b9d-5e33-0ad575b3df5d',
  );
});
