import assert from 'node:assert/strict';
import test from 'node:test';
import { LEASE_MS, SERVICES_STOP_MS } from '@odradek/wire/sites';
import type { SiteContext } from './context.ts';
import type { Drill } from './drill.ts';
import { failOverSite } from './take-over.ts';

const standby = { role: 'standby', pairId: 'pair', term: 3, topics: [] };
const roleAfter: Readonly<Record<string, string>> = {
  'fail-over': 'taking-over',
  'open-topics': 'taking-over',
  activate: 'active',
};

/** A standby that has just given a lease. `isStale` chooses the descriptions that come from a broker which is behind. */
function siteWith(isStale: (description: number) => boolean) {
  const times = { nowMs: 0, activatedMs: Number.NaN };
  let site = standby;
  let descriptionCount = 0;
  const admin = {
    site: {
      areSupported: async () => true,
      describe: async () => (isStale(descriptionCount++) ? standby : site),
      check: async () => ({ leaseAgeMs: times.nowMs }),
      alter: async (step: string, { term }: { term: number }) => {
        site = { ...site, role: roleAfter[step] ?? assert.fail(step), term };
        if (step === 'activate') times.activatedMs = times.nowMs;
        return true;
      },
    },
    waitForMetadata: async () => true,
    describeCluster: async () => ({ brokers: [] }),
    describeTopics: async () => [],
    listOffsets: async () => [],
    listGroups: async () => [],
  };
  const clock = {
    monotonicMs: () => times.nowMs,
    sleep: async (delayMs: number) => {
      times.nowMs += delayMs;
    },
  };
  const { signal } = new AbortController();
  const context = { admin, world: { clock }, signal, onEvent: () => undefined };
  return { context: context as unknown as SiteContext, times };
}

test('a failover waits for the lease of the other site, whichever descriptions are stale', async () => {
  const plan = { site: standby, losses: [] } as unknown as Drill;
  // Each bit stands for one of the first six descriptions.
  for (let stale = 0; stale < 64; stale++) {
    const { context, times } = siteWith((description) => ((stale >> description) & 1) === 1);
    const { site } = await failOverSite(context, plan);
    const when = `with the stale descriptions 0b${stale.toString(2)}`;
    assert.ok(times.activatedMs >= LEASE_MS + SERVICES_STOP_MS, `activated too early ${when}`);
    assert.equal(site.term, standby.term + 1, `reported the old term ${when}`);
  }
});
