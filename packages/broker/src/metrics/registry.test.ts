import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { strictSampler } from '../testing/strict-sampler.ts';
import { MetricRegistry } from './registry.ts';

suite('metrics as text', () => {
  test('are headed by their help and type, and name their labels', () => {
    const metrics = new MetricRegistry(strictSampler);
    metrics.add({
      name: 'kafka_things_total',
      type: 'counter',
      help: 'Things,\nof all kinds.',
      samples: () => [{ value: 3 }, { value: 2.5, labels: { topic: 'orders', partition: 0 } }],
    });
    assert.equal(
      [...metrics.text()].join(''),
      '# HELP kafka_things_total Things,\\nof all kinds.\n' +
        '# TYPE kafka_things_total counter\n' +
        'kafka_things_total 3\n' +
        'kafka_things_total{topic="orders",partition="0"} 2.5\n',
    );
  });

  test('take any text in a label, and any number', () => {
    const metrics = new MetricRegistry(strictSampler);
    metrics.add({
      name: 'odd',
      type: 'gauge',
      help: '',
      samples: () => [
        { value: Number.NaN, labels: { client: 'a"b\\c\nd' } },
        { value: Number.POSITIVE_INFINITY },
        { value: Number.NEGATIVE_INFINITY },
      ],
    });
    const [, , first, second, third] = [...metrics.text()].join('').split('\n');
    assert.equal(first, 'odd{client="a\\"b\\\\c\\nd"} NaN');
    assert.equal(second, 'odd +Inf');
    assert.equal(third, 'odd -Inf');
  });

  test('leave out a family without samples, and one that was taken away', () => {
    const metrics = new MetricRegistry(strictSampler);
    const family = { name: 'a', type: 'gauge', help: '', samples: () => [] } as const;
    metrics.add(family);
    const remove = metrics.add({ ...family, name: 'b', samples: () => [{ value: 1 }] });
    assert.match([...metrics.text()].join(''), /^b 1$/m);
    remove();
    assert.deepEqual([...metrics.text()], []);
  });

  test('come in pieces', () => {
    const metrics = new MetricRegistry(strictSampler);
    const samples = Array.from({ length: 5000 }, (_, partition) => ({
      value: 1,
      labels: { topic: 'a-topic-with-a-name', partition },
    }));
    metrics.add({ name: 'many', type: 'gauge', help: '', samples: () => samples });
    const pieces = [...metrics.text()];
    assert.ok(pieces.length > 3);
    assert.ok(pieces.every((piece) => piece.length < 40_000));
    assert.equal(pieces.join('').split('\n').length, 5000 + 3);
  });

  test('have one name each', () => {
    const metrics = new MetricRegistry(strictSampler);
    const family = { name: 'a', type: 'gauge', help: '', samples: () => [] } as const;
    metrics.add(family);
    assert.throws(() => metrics.add(family), /already/);
  });
});

test('families are cut at the limit, or left out', () => {
  const registry = new MetricRegistry(strictSampler, {}, () => ({
    seriesMax: 1,
    excludedPrefixes: ['no'],
  }));
  const samples = () => [1, 2].map((value) => ({ value, labels: { value } }));
  for (const name of ['many', 'noisy']) registry.add({ name, type: 'gauge', help: '', samples });
  const lines = [...registry.text()].join('').match(/^\w.*/gm);
  assert.deepEqual(lines, ['many{value="1"} 1', 'odradek_metrics_truncated{metric="many"} 1']);
});
