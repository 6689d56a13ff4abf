import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HttpError } from '@odradek/rest';
import * as fc from 'fast-check';
import { contextOf } from '../model/subjects.ts';
import {
  decodeEntry,
  type Entry,
  encodeEntry,
  type StoredRecord,
  type Term,
} from '../store/entries.ts';
import { RegistryState } from '../store/state.ts';
import { record } from '../testing/api.ts';
import type { Catalog } from './catalog.ts';
import { deleteSubject } from './delete.ts';
import { ID_MAX } from './ids.ts';
import { register } from './register.ts';
import { SchemaParser } from './schema-parser.ts';

/** The registry of a pair of sites, whose failovers lose the last records of its topic. */
class Registry {
  #log: StoredRecord[] = [];
  /** The standby has at least these records. */
  #safeCount = 0;
  #term = { number: 0, topicId: 'first' };
  #catalog = catalogOf([], this.#term);
  #schemaCount = 0;

  get storedIds(): string[] {
    const { state } = this.#catalog;
    const versions = state.subjects.flatMap((subject) => state.versionsOf(subject));
    return versions.map(({ subject, id }) => `${contextOf(subject)} ${id}`);
  }

  async register(subject: string, id?: number): Promise<number> {
    const schema = { schemaType: 'AVRO', ...record(`R${this.#schemaCount++}`) } as const;
    const request = { ...schema, subject, id, normalize: false, force: true };
    const { entries, result } = await register(this.#catalog, request);
    this.#append(entries);
    return result.id;
  }

  async import(subject: string, id: number): Promise<void> {
    this.#append([{ type: 'mode', scope: subject, mode: 'IMPORT' }]);
    await this.register(subject, id);
    this.#append([{ type: 'mode', scope: subject, mode: undefined }]);
    this.#safeCount = this.#log.length;
  }

  remove(subject: string): void {
    const { state } = this.#catalog;
    if (!state.versionsOf(subject).some(({ deleted }) => !deleted)) return;
    for (const permanent of [false, true])
      this.#append(deleteSubject(state, subject, { permanent }).entries);
  }

  compact(): void {
    const last = new Map(this.#log.map((each) => [each.key, each]));
    this.#log = this.#log.filter((each) => each.value !== null && last.get(each.key) === each);
    this.#safeCount = this.#log.length;
  }

  failOver(lostCount: number): void {
    this.#log.length = Math.max(this.#safeCount, this.#log.length - lostCount);
    this.#term = { ...this.#term, number: this.#term.number + 1 };
    this.#catalog = catalogOf(this.#log, this.#term);
  }

  restoreIntoNewCluster(): void {
    this.#safeCount = this.#log.length;
    this.#term = { number: 0, topicId: `copy of ${this.#term.topicId}` };
    this.#catalog = catalogOf(this.#log, this.#term);
  }

  #append(entries: readonly Entry[]): void {
    for (const stored of entries.map(encodeEntry)) {
      this.#log.push(stored);
      this.#catalog.state.apply(decodeEntry(stored)!);
    }
  }
}

function catalogOf(log: readonly StoredRecord[], term: Term): Catalog {
  const state = new RegistryState();
  for (const stored of log) state.apply(decodeEntry(stored)!);
  return { state, parser: new SchemaParser(state), defaultLevel: 'NONE', term };
}

const step = fc.record({
  kind: fc.constantFrom(
    'register',
    'register',
    'register',
    'remove',
    'compact',
    'fail over',
    'fail over',
    'restore',
  ),
  subject: fc.constantFrom('a', 'b', ':.c:a', ':.d:a'),
  lostCount: fc.nat(8),
});
const importedId = fc.constantFrom(1, 100_001, 2 ** 20 - 2, 2 ** 20, 2 ** 21 - 1, 5_000_000);

test('no id is given out twice, whatever was imported or restored and whatever the failovers lose', () =>
  fc.assert(
    fc.property(importedId, fc.array(step, { minLength: 20 }), async (imported, steps) => {
      const registry = new Registry();
      await registry.import('imported', imported);
      let given = new Set([`${contextOf('imported')} ${imported}`]);
      for (const { kind, subject, lostCount } of steps) {
        if (kind === 'remove') registry.remove(subject);
        else if (kind === 'compact') registry.compact();
        else if (kind === 'fail over') registry.failOver(lostCount);
        else if (kind === 'restore') {
          // A backup cannot know of the ids that it lacks, so the new cluster answers only for those that it has.
          registry.restoreIntoNewCluster();
          given = new Set(registry.storedIds);
        } else {
          const id = `${contextOf(subject)} ${await registry.register(subject)}`;
          assert.ok(!given.has(id), `${id} was given out before`);
          given.add(id);
        }
      }
    }),
    { numRuns: 100 },
  ));

test('ids are consecutive within a term', async () => {
  const registry = new Registry();
  await registry.import('a', 5_000_000);
  assert.equal(await registry.register('a'), 5_000_001);
  registry.failOver(0);
  assert.equal(await registry.register('a'), 5_000_002 + 2 ** 20);
  registry.remove('a');
  assert.equal(await registry.register('a'), 5_000_003 + 2 ** 20);
});

test('a cluster that was restored from a pair skips ids at its own failovers', async () => {
  const registry = new Registry();
  registry.failOver(0);
  const last = await registry.register('a');
  registry.restoreIntoNewCluster();
  assert.equal(await registry.register('a'), last + 1);
  await registry.register('a');
  registry.failOver(8);
  assert.equal(await registry.register('a'), last + 1 + 2 ** 20);
});

test('a context whose ids have run out does not affect the others', async () => {
  const registry = new Registry();
  await registry.import(':.full:a', ID_MAX - 5);
  registry.failOver(0);
  assert.equal(await registry.register('a'), 2 ** 20 + 1);
  await assert.rejects(registry.register(':.full:a'), HttpError);
});
