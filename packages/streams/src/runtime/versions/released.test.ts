/** Against what the releases since 0.3.0 have stored and decided: see `vectors/README.md`. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import * as streams from '../../index.ts';
import * as testing from '../../testing/application.ts';
import { randomTopology, randomVersions } from '../../testing/random-versions.ts';
import * as subtopologies from '../subtopologies.ts';
import { changesBetween } from './changes.ts';
import * as manifests from './manifest.ts';
import { RULES } from './rules/all.ts';
import { lossName } from './state-change.ts';
import { decodeManifest, encodeManifest } from './stored-manifest.ts';

interface Recording {
  readonly manifests: readonly { readonly seed: number; readonly text: string }[];
  /** By seed. */
  readonly refusals: readonly (readonly (readonly [name: string, outcome: string])[])[];
}

const RECORDINGS = join(import.meta.dirname, '../../../../../vectors/released');
const FIRST_RECORDING = 'a665bdf5-streams.json.gz';
const VERSION_TOPIC = 'app-odradek-version-changelog';
const library = { ...streams, ...subtopologies, ...manifests, ...testing };
const recording = readRecording(FIRST_RECORDING);
/** All later releases store the typed form, in the field `format2`. */
const typed = readdirSync(RECORDINGS)
  .filter((file) => file.endsWith('-streams.json.gz') && file !== FIRST_RECORDING)
  .map(readRecording);
const typedManifests = typed.flatMap((each) => each.manifests);
const cases = recording.refusals.map((refused, seed) => ({
  seed,
  refused,
  versions: randomVersions(library, seed),
}));
const strict = { acceptedLosses: [], onDeletedChangelog: 'fail' } as const;

function readRecording(file: string): Recording {
  return JSON.parse(gunzipSync(readFileSync(join(RECORDINGS, file))).toString());
}

const asJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value));
const withoutFormat2 = (text: string): string =>
  JSON.stringify({ ...JSON.parse(text), format2: undefined });

test('a manifest of any release is read as the data that its topology gives now', () => {
  const shapeOf = ({ name, kind, topics, origin }: manifests.StoreEntry) =>
    asJson({ name, kind, topics, origin });
  assert.ok([recording, ...typed].every((each) => each.manifests.length > 50));
  for (const { seed, text } of [...recording.manifests, ...typedManifests]) {
    const now = manifests.manifestOf(
      subtopologies.subtopologiesOf(randomTopology(library, seed), 'app'),
      [],
    );
    assert.deepEqual(
      decodeManifest(text)?.manifest.stores.map(shapeOf),
      now.stores.map(shapeOf),
      `seed ${seed}`,
    );
  }
});

test('the typed form is read whole, and written again with the same text', () => {
  for (const { seed, text } of typedManifests) {
    const stored = decodeManifest(text) ?? assert.fail(`seed ${seed}`);
    const { stores, unlogged } = stored.manifest;
    assert.deepEqual(asJson({ stores, unlogged }), JSON.parse(text).format2, `seed ${seed}`);
    assert.equal(encodeManifest(stored), text, `seed ${seed}`);
  }
});

test('a manifest of 0.3.0 is written again with the same text for 0.3.0, and the same data for later releases', () => {
  for (const { text } of recording.manifests) {
    const stored = decodeManifest(text);
    assert.ok(stored);
    const written = encodeManifest(stored);
    assert.equal(withoutFormat2(written), text);
    assert.deepEqual(asJson(decodeManifest(written)), asJson(stored));
  }
});

test('kinds that 0.3.0 lacks survive a rollback, in which it keeps only their text', () => {
  const kinds = [
    { type: 'day-windows', timeZone: 'Asia/Tokyo' },
    { type: 'windows', label: 'hours' },
  ] as const;
  const stores = kinds.map((kind) => ({
    name: kind.type,
    changelog: kind.type,
    kind,
    isRetired: true,
  }));
  const stored = { topicId: 'id', manifest: { subtopologies: [], stores } };
  assert.deepEqual(asJson(decodeManifest(withoutFormat2(encodeManifest(stored)))), stored);
});

for (const { seed, text } of recording.manifests.slice(0, 14)) {
  test(`seed ${seed}: an unchanged application sees no change in an upgrade, nor 0.3.0 in a rollback`, (t) =>
    testing.playApplication(async (app) => {
      const admin = app.client.admin();
      await admin.createTopics([{ name: 'third' }, { name: 'fourth' }]);
      const [topology, options] = [randomTopology(library, seed), { stateDir: '/state' }];
      await app.runThrough(topology, options);
      const written = (await app.read(VERSION_TOPIC)).replace('manifest=', '');
      const released = withoutFormat2(written);
      const withoutIds = (json: string) =>
        json.replaceAll(/("(?:\w+Id|app-[^"]+)":)"[^"]*"/g, '$1""');
      assert.equal(withoutIds(released), withoutIds(text));
      for (const release of typed) {
        const ofTyped = release.manifests.find((each) => each.seed === seed) ?? assert.fail();
        assert.equal(withoutIds(written), withoutIds(ofTyped.text));
      }
      await using producer = app.client.producer();
      await producer.send({ topic: VERSION_TOPIC, key: 'manifest', value: released });
      const stored = await app.read(VERSION_TOPIC);
      for (const { name, outcome, detail } of await app.create(topology, options).check())
        assert.deepEqual([outcome, detail], ['kept', ''], name);
      const warn = t.mock.method(app.world.report, 'warn');
      await app.runThrough(topology, options);
      assert.equal(await app.read(VERSION_TOPIC), stored);
      assert.doesNotMatch(JSON.stringify(warn.mock.calls.map((call) => call.arguments)), /version/);
    }));
}

test('the rules refuse the same stores and topics as each release', () => {
  for (const { seed, refused, versions } of cases) {
    const names = changesBetween(versions, strict).flatMap(({ name, isRefused }) =>
      isRefused ? name : [],
    );
    for (const recorded of [refused, ...typed.map(({ refusals }) => refusals[seed])])
      assert.deepEqual(names.sort(), recorded?.map(([name]) => name).sort(), `seed ${seed}`);
  }
});

test('the order of the rules does not matter, and what is refused is never called kept', () => {
  assert.equal(new Set(RULES.map(({ id }) => id)).size, RULES.length);
  for (const { seed, versions } of cases) {
    const changes = changesBetween(versions, strict);
    assert.deepEqual(changesBetween(versions, strict, RULES.toReversed()), changes, `seed ${seed}`);
    assert.ok(!changes.some(({ isRefused, outcome }) => isRefused && outcome === 'kept'));
  }
});

test('an accepted rule lifts that refusal alone, and an accepted name all of its refusals', () => {
  for (const { seed, versions } of cases.filter(({ refused }) => refused.length > 0)) {
    const refusalsWith = (acceptedLosses: readonly string[]) =>
      changesBetween(versions, { ...strict, acceptedLosses }).flatMap(({ name, findings }) =>
        findings.filter(({ isRefused }) => isRefused).map(({ rule }) => ({ name, rule })),
      );
    const [first, ...rest] = refusalsWith([]);
    assert.ok(first);
    assert.deepEqual(refusalsWith([lossName(first.name, first.rule)]), rest, `seed ${seed}`);
    assert.deepEqual(
      refusalsWith([first.name]),
      rest.filter(({ name }) => name !== first.name),
    );
  }
});

test('a refusal names the entry of acceptedLosses that lets the version start', () =>
  testing.playApplication(async (app) => {
    const counting = (isLogged: boolean) =>
      testing.topologyOf((builder) =>
        builder.stream('in', testing.texts).groupByKey().count({ store: 'counts', isLogged }),
      );
    await app.write('in', 'a=x');
    await app.runThrough(counting(true));
    await assert.rejects(
      app.create(counting(false), { acceptedLosses: ['counts:store.kind-changed'] }).run(),
      /acceptedLosses: 'counts:store.changelog-removed'$/,
    );
    await app.runThrough(counting(false), { acceptedLosses: ['counts:store.changelog-removed'] });
  }));
