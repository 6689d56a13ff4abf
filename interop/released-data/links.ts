/** A link that copies and one that was promoted, with their source, which has a recording of its own. */
import assert from 'node:assert/strict';
import { eventually } from '@odradek/world/testing';
import { Site } from './site.ts';

/**
 * The recorded links have this source, which a broker reports as unusable and does not connect to.
 * The port that the source had then might be another program's in a test.
 */
export const NOWHERE = '127.0.0.1:0';
const LINKS = { copying: 'copied', promoted: 'moved' } as const;

export async function recordLinks(site: Site, release: string, bin: string): Promise<void> {
  await using source = sourceOf(release);
  await source.start({ bin });
  await source.client.admin().createTopics(Object.values(LINKS).map((name) => ({ name })));
  for (const [link, topic] of Object.entries(LINKS)) {
    await source.client.producer().send({ topic, key: 'before', value: '1' });
    await source.client.admin().alterGroupOffsets(topic, [{ topic, partition: 0, offset: 1 }]);
    await site.odradek(`links create ${link} --from ${source.bootstrap} --topics ${topic}`, bin);
    await eventually(async () => assert.deepEqual(await site.records(topic), ['before=1']));
  }
  await site.odradek('links promote promoted', bin);
  await site.client.producer().send({ topic: 'moved', key: 'promoted', value: '2' });
  await pointLinksAt(site, NOWHERE);
  await source.stop();
  source.save();
}

export async function checkLinks(site: Site, release: string): Promise<void> {
  const admin = site.client.admin();
  const producer = site.client.producer();
  await assert.rejects(producer.send({ topic: 'copied', value: 'refused' }), /POLICY_VIOLATION/);

  await using source = sourceOf(release);
  source.load();
  await source.start();
  for (const topic of Object.values(LINKS)) {
    await source.client.producer().send({ topic, key: 'after', value: '2' });
    await source.client.admin().alterGroupOffsets(topic, [{ topic, partition: 0, offset: 2 }]);
  }
  await pointLinksAt(site, source.bootstrap);
  await eventually(async () =>
    assert.deepEqual(await site.records('copied'), ['before=1', 'after=2']),
  );
  await eventually(
    async () => {
      await Promise.all(Object.keys(LINKS).map((link) => admin.links.sync(link)));
      const topics = (await admin.links.describe()).flatMap((link) => link.topics);
      const states = topics.map(({ name, partitions }) => `${name} ${partitions[0]?.state}`);
      assert.deepEqual(states.sort(), ['copied MIRRORING', 'moved STOPPED']);
      assert.equal((await admin.listGroupOffsets('copied'))[0]?.offset, 2);
    },
    { pauseMs: 250 },
  );

  await site.client.producer().send({ topic: 'moved', key: 'own', value: '3' });
  await eventually(async () =>
    assert.deepEqual(await site.records('moved'), ['before=1', 'promoted=2', 'own=3']),
  );
  await pointLinksAt(site, NOWHERE);
}

function sourceOf(release: string): Site {
  return new Site(`${release}-link-source`);
}

async function pointLinksAt(site: Site, address: string): Promise<void> {
  for (const link of Object.keys(LINKS))
    await site.client.admin().links.alter(link, 'alter', { 'bootstrap.servers': address });
}
