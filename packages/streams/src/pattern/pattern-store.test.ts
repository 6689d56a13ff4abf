import assert from 'node:assert/strict';
import test from 'node:test';
import { playApplication, texts, topologyOf } from '../testing/application.ts';

const topology = topologyOf((builder) =>
  builder
    .stream('in', texts)
    .match((pattern) => pattern('three').times(3).skipPastLastEvent(), { graceMs: 2 })
    .matches.mapValues(({ three }) => three.join(''))
    .to('out', texts),
);

for (const processingGuarantee of ['at_least_once', 'exactly_once_v2'] as const) {
  test(`a match survives a restart and a failover with ${processingGuarantee}`, () =>
    playApplication(async (application) => {
      const options = { processingGuarantee, commitIntervalMs: 100, stateDir: '/state' };
      await application.write('in', 'k=a@10 k=c@13');
      await application.runThrough(topology, options);

      await using active = await application.start(topology, options);
      await using standby = await application.start(topology, options);
      await application.until(async () =>
        (await standby.lag()).some(({ role }) => role === 'standby'),
      );
      await application.write('in', 'k=b@12 k=d@20 k=e@30');
      await application.caughtUp(active);
      await active.close();

      await application.write('in', 'k=late@25 k=f@31 k=g@40');
      await application.until(async () => (await application.read('out')).includes(' '));
      assert.equal(await application.read('out'), 'k=abc k=def');
    }));
}
