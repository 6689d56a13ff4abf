// Records what a release of Streams stores of seeded topologies, and which seeded changes it refuses.
// node vectors/recorder/record-streams-versions.mjs CHECKOUT [CHANGES] | gzip -9n > vectors/released/COMMIT-streams.json.gz
import { join, resolve } from 'node:path';
import { randomTopology, randomVersions } from '../../packages/streams/src/testing/random-versions.ts';

const [checkout, changeCount = 1500] = process.argv.slice(2);
const files = [
  'index',
  'testing/application',
  'runtime/subtopologies',
  'runtime/versions/manifest',
  'runtime/versions/changes',
  'runtime/versions/unlogged-stores',
].map((file) => import(join(resolve(checkout), 'packages/streams/src', `${file}.ts`)));
const release = Object.assign({}, ...(await Promise.all(files)));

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
  const { before, next, facts } = randomVersions(release, seed);
  return release
    .changesBetween(before, next, facts)
    .filter(({ isRefused }) => isRefused)
    .map(({ name, outcome }) => [name, outcome]);
});
console.log(JSON.stringify({ manifests, refusals }));
