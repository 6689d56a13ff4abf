import assert from 'node:assert/strict';
import { test } from 'node:test';
import { breakMembers } from '@odradek/world/testing/break-members';
import { playApplication, texts, topologyOf } from '../testing/application.ts';
import { Member } from './member.ts';
import { RecordOutput } from './record-output.ts';
import { RunningTask } from './running-task.ts';

test('an instance works on while all that its monitors ask throws', (t) =>
  playApplication(async (app) => {
    const topology = topologyOf((builder) => builder.stream('in', texts).to('out', texts));
    await using streams = await app.start(topology);
    const warn = t.mock.method(app.world.report, 'warn');
    const consumer: object = Object.getPrototypeOf(app.client.consumer());
    using _ = breakMembers(
      [consumer, Member.prototype, RunningTask.prototype, RecordOutput.prototype],
      () => /runtime\/(health|monitor)\.ts/.test(String(new Error().stack)),
    );
    await app.write('in', 'a=1');
    await app.world.clock.sleep(31_000);
    assert.ok(streams.metrics().some(({ name }) => name === 'client-state'));
    await app.write('in', 'b=2');
    await app.until(async () => (await app.read('out')) === 'a=1 b=2');
    assert.deepEqual(
      warn.mock.calls.map(({ arguments: [, fields] }) => fields?.['source']),
      ['the health of the instance', 'the metrics of a task'],
    );
  }));
