/** A pair of sites after a switchover. Each of the two has a recording of its own. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client';
import { SITE_CLIENT_ID } from '@odradek/wire/sites';
import { eventually } from '@odradek/world/testing';
import { NOWHERE } from './links.ts';
import { Site } from './site.ts';

interface SiteState {
  readonly role: string;
  readonly term: number;
  /** Those of the topic at the recovery point. */
  readonly endOffsets: readonly number[] | undefined;
}

const TOPIC = 'orders';
const GROUP = 'billing';

export async function recordPair(release: string, bin: string): Promise<void> {
  await using standby = new Site(`${release}-standby`);
  await using active = new Site(`${release}-active`);
  await Promise.all([standby.start({ bin }), active.start({ bin })]);
  // The future standby is active first, so that both sites store a takeover and a later term.
  await standby.client.producer().send({ topic: TOPIC, key: 'before', value: '1' });
  await standby.client
    .admin()
    .alterGroupOffsets(GROUP, [{ topic: TOPIC, partition: 0, offset: 1 }]);
  await active.odradek(`site pair --other ${standby.bootstrap} --execute`, bin);
  await active.odradek('site switch-over --execute', bin);
  await active.client.producer().send({ topic: TOPIC, key: 'switched', value: '2' });
  await eventually(async () => assert.deepEqual((await stateOf(standby)).endOffsets, [2]));
  for (const site of [standby, active]) await forgetOtherSite(site);
  for (const site of [standby, active]) {
    await site.stop();
    site.save();
  }
}

export async function checkPair(release: string): Promise<void> {
  await using standby = new Site(`${release}-standby`);
  await using active = new Site(`${release}-active`);
  for (const site of [standby, active]) site.load();
  await Promise.all([standby.start(), active.start()]);
  // The sites cannot reach each other yet, so this recovery point is the stored one.
  assert.deepEqual(await stateOf(standby), { role: 'standby', term: 1, endOffsets: [2] });

  await standby.odradek(`site pair --other ${active.bootstrap} --execute`);
  await active.client.producer().send({ topic: TOPIC, key: 'upgraded', value: '3' });
  await standby.odradek('site switch-over --execute');
  assert.deepEqual(await standby.records(TOPIC), ['before=1', 'switched=2', 'upgraded=3']);
  assert.equal((await standby.client.admin().listGroupOffsets(GROUP))[0]?.offset, 1);
}

async function stateOf(site: Site): Promise<SiteState> {
  await using client = toolOf(site);
  const { role, term, topics } = await client.admin().site.describe();
  return { role, term, endOffsets: topics.find(({ name }) => name === TOPIC)?.endOffsets };
}

async function forgetOtherSite(site: Site): Promise<void> {
  await using client = toolOf(site);
  const admin = client.admin();
  const { role, pairId, term } = await admin.site.describe();
  await admin.site.alter(role === 'active' ? 'pair-as-active' : 'pair-as-standby', {
    pairId,
    term,
    settings: { 'bootstrap.servers': NOWHERE },
  });
}

/** A standby closes the connections of all other clients. */
function toolOf({ bootstrap }: Site): Client {
  return new Client({ bootstrapServers: bootstrap, clientId: SITE_CLIENT_ID, logLevel: 'error' });
}
