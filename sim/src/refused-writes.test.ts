/** What a node reports about the records that it refuses. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { Scene } from './scenarios/scene.ts';

test('refusals are counted by reason, also with acks=0, and logged once', async () => {
  await Scene.play('', {}, async (scene) => {
    await scene.createTopic({
      name: 't',
      partitionCount: 1,
      configs: { 'max.message.bytes': '200' },
    });
    const samplesOf = (name: string): string[] =>
      [...scene.node.insides!.metrics.named(new Set([name]))]
        .flatMap((each) => [...each.samples()])
        .filter(({ value }) => value > 0)
        .map(({ value, labels = {} }) => `${Object.values(labels)} ${value}`);
    const client = scene.client('shop');
    const early = { topic: 't', value: 'a', timestamp: 4e12 };
    for (const _ of [1, 2])
      await assert.rejects(client.producer().send(early), /INVALID_TIMESTAMP/);
    await client.producer({ acks: 0 }).send({ topic: 't', value: 'x'.repeat(300) });
    await scene.until(
      'both are counted',
      () => samplesOf('odradek_refused_batches_total').length > 1,
    );
    assert.deepEqual(samplesOf('odradek_refused_batches_total'), ['timestamp 2', 'too-large 1']);
    assert.deepEqual(samplesOf('odradek_recently_refused_batches'), [
      't,timestamp 2',
      't,too-large 1',
    ]);
    const warnings = scene.node.lines.filter(({ message }) => message.endsWith('are refused'));
    assert.deepEqual(
      warnings.map(({ fields }) => fields['reason']),
      ['timestamp', 'too-large'],
    );
  });
});
