/** Signals that come from a topic. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { startNode } from '../../harness/brokers/nodes.ts';
import type { Checks } from './checks.ts';
import { captureOf, fields, openSource } from './examples.ts';
import type { SqlServer } from './sql-servers.ts';

export const signalTopicChecks: Checks<SqlServer> = {
  async 'a signal in a topic is obeyed once, and only by its connector'(server) {
    await server.sql(
      'CREATE TABLE told (id int PRIMARY KEY); INSERT INTO told VALUES (1), (2), (3)',
    );
    await using node = await startNode({ kind: 'odradek' });
    await using client = new Client({ bootstrapServers: node.bootstrap });
    const settings = captureOf(server, 'told');
    const prefix = settings['topic.prefix'] ?? '';
    const send = (key: string, value: string) =>
      client.producer().send({ topic: `${prefix}-signal`, key, value });
    const snapshotOf = (id: number): string =>
      JSON.stringify({
        type: 'execute-snapshot',
        data: { 'data-collections': ['.*told'], 'additional-condition': `id = ${id}` },
      });
    await using source = await openSource({
      ...settings,
      'signal.enabled.channels': 'kafka',
      'signal.kafka.bootstrap.servers': node.bootstrap,
    });
    await source.take(3);
    await send('another', snapshotOf(1));
    await send(prefix, snapshotOf(2));
    assert.deepEqual(fields(await source.take(1), 'after'), [{ id: 2 }]);
    source.commit();
    await source.restart();
    await send(prefix, 'not JSON');
    const taking = source.take(1);
    await eventually(() =>
      assert.match(source.problems.get('capture.signal-failed') ?? '', /offset 2 was not obeyed/),
    );
    await send(prefix, snapshotOf(3));
    assert.deepEqual(fields(await taking, 'after'), [{ id: 3 }]);
  },
};
