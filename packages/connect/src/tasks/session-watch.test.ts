import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { startWorker } from '../entries/worker.ts';
import { RetriableError, sinkConnector } from '../index.ts';
import { description, silent } from '../testing/stage.ts';

const settings = { 'group.initial.rebalance.delay.ms': '0', 'group.min.session.timeout.ms': '500' };

const writes = {
  slow: (signal: AbortSignal) => delay(200, undefined, { signal }),
  retried: () => Promise.reject(new RetriableError('the server is down')),
  hanging: (signal: AbortSignal) => delay(3_600_000, undefined, { signal }),
};

for (const [name, write] of Object.entries(writes)) {
  test(`a ${name} sink that is cut off from the brokers ends with its session`, async () => {
    await using broker = await startBroker({ settings });
    await using client = new Client({ bootstrapServers: broker.bootstrapServers });
    await client
      .producer()
      .sendAll(Array.from({ length: 1000 }, () => ({ topic: 'rows', value: '' })));
    const writing = Promise.withResolvers<AbortSignal>();
    const sink = sinkConnector({
      ...description,
      name: 'Sink',
      open: ({ signal }) => ({
        recordsMax: 1,
        write() {
          writing.resolve(signal);
          return write(signal);
        },
      }),
    });
    using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-session-'));
    const warnings: string[] = [];
    await using worker = await startWorker({
      properties: {
        'bootstrap.servers': broker.bootstrapServers,
        listeners: 'http://127.0.0.1:0',
        'key.converter': 'StringConverter',
        'value.converter': 'StringConverter',
        'offset.storage.file.filename': join(folder.path, name),
        'offset.flush.interval.ms': '600000',
        'task.shutdown.graceful.timeout.ms': '100',
        'task.restart.enable': 'false',
        'consumer.session.timeout.ms': '3000',
        'consumer.heartbeat.interval.ms': '500',
      },
      plugins: [sink],
      report: { ...silent, warn: (message) => void warnings.push(message) },
    });
    await worker.put('copy', {
      'connector.class': 'Sink',
      topics: 'rows',
      'errors.retry.delay.max.ms': '50',
    });
    const signal = await writing.promise;
    await broker.stop();
    await eventually(() => assert.ok(signal.aborted));
    await eventually(() =>
      assert.match(
        worker.status('copy')?.tasks[0]?.trace ?? '',
        /another task may have taken over/,
      ),
    );
    if (name === 'hanging') assert.match(warnings.join(), /may have replaced newer data/);
  });
}

for (const groupProtocol of ['classic', 'consumer'] as const) {
  test(`heartbeats of the ${groupProtocol} protocol renew the session that a sink watches`, async () => {
    await using broker = await startBroker({ settings });
    await using client = new Client({ bootstrapServers: broker.bootstrapServers });
    await client.producer().send({ topic: 'rows', value: '' });
    await using consumer = client.consumer({
      groupId: 'g',
      groupProtocol,
      topics: 'rows',
      autoOffsetReset: 'earliest',
    });
    assert.equal(consumer.sessionAgeMs, Number.POSITIVE_INFINITY);
    await eventually(async () => assert.equal((await consumer.poll({ timeoutMs: 100 })).length, 1));
    const joinedMs = performance.now();
    await eventually(() => assert.ok(performance.now() - consumer.sessionAgeMs > joinedMs + 1000));
  });
}
