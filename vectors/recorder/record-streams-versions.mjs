// Records what a release of Streams stores of seeded topologies, and which seeded changes it refuses.
// node vectors/recorder/record-streams-versions.mjs CHECKOUT [CHANGES] | gzip -9n > vectors/released/COMMIT-streams.json.gz
// The checkout needs all its workspaces installed, as by `npm ci`, since this runs the simulation.
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { randomTopology, randomVersions } from '../../packages/streams/src/testing/random-versions.ts';

const [checkout, changeCount = 1500] = process.argv.slice(2);
const files = [
  'index',
  'testing/application',
  'runtime/subtopologies',
  'runtime/versions/manifest',
  'runtime/versions/changes',
  // Only release 0.3.0 has this one.
  'runtime/versions/unlogged-stores',
].map((file) => join(resolve(checkout), 'packages/streams/src', `${file}.ts`));
const modules = await Promise.all(files.filter((file) => existsSync(file)).map((file) => import(file)));
const release = Object.assign({}, ...modules);

const manifests = [];
for (let seed = 0; seed < 70; seed++) {
  await release.playApplication(async (app) => {
    await app.client.admin().createTopics([{ name: 'third' }, { name: 'fourth' }]);
    const topology = randomTopology(release, seed);
    await using streams = app.create(topology, { stateDir: '/state' });
    const topic = 'app-odradek-version-changelog';
    const run = streams.run();
    // Inputs of a join that differ in their partitions make it wait, and some topologies store nothing.
    await Promise.race([run, app.world.clock.sleep(10_000)]);
    const topics = await app.client.admin().listTopics();
    if (topics.some(({ name }) => name === topic))
      manifests.push({ seed, text: (await app.read(topic)).replace('manifest=', '') });
  });
}

const refusals = Array.from({ length: Number(changeCount) }, (_, seed) => {
  const versions = randomVersions(release, seed);
  // Release 0.3.0 took the three parts one by one.
  const changes =
    release.changesBetween.length === 3
      ? release.changesBetween(versions.before, versions.next, versions.facts)
      : release.changesBetween(versions, { acceptedLosses: [], onDeletedChangelog: 'fail' });
  return changes.filter(({ isRefused }) => isRefused).map(({ name, outcome }) => [name, outcome]);
});
console.log(JSON.stringify({ manifests, refusals }));
