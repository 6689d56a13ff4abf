/** One task of a sink that reads its topics itself. The worker supplies the client and the rules for errors. */
import { sinkSettings } from '../config/connector-settings.ts';
import type { BlockSinkConnector } from '../plugin/block-sink.ts';
import { parseConfig } from '../plugin/settings.ts';
import { DeadLetters } from './dead-letters.ts';
import { Pipeline } from './pipeline.ts';
import { demandLease } from './site-lease.ts';
import { Incoming } from './stages.ts';
import type { TaskParts } from './task.ts';

export async function runBlockSink(
  connector: BlockSinkConnector,
  parts: TaskParts & { confirmOwnership(): Promise<void> },
): Promise<void> {
  const { setup, context, counters, problems, taskId } = parts;
  const { name, properties, signal } = context;
  const config = parseConfig(sinkSettings, properties);
  await using stack = new AsyncDisposableStack();
  const deadLetters = await DeadLetters.open(parts, config, stack);
  const clientId = `connector-consumer-${name}-${taskId}`;
  const client = stack.use(setup.clients.open(clientId, 'consumer', properties));
  const { recordsMax: _, ...consumerOptions } = setup.clients.consumerOptions(properties);
  const pipeline = new Pipeline(parts, [], () => undefined);
  const stage = { kind: 'TASK_PUT', className: connector.name, setting: 'the sink' };
  stack.defer(() => void (counters.gauges = []));
  parts.onRunning();
  await connector.readBlocks({
    ...context,
    client,
    consumerOptions,
    confirmOwnership: parts.confirmOwnership,
    demandLease: () => demandLease(parts.tenure),
    async topics() {
      const pattern = config['topics.regex'];
      if (pattern === null) return config.topics;
      const listed = await client.admin().listTopics({ signal });
      return listed.flatMap((topic) => (pattern.test(topic.name) ? topic.name : []));
    },
    async onRead({ topic, partition }, count, bad) {
      parts.onTopic(topic);
      pipeline.countRead(count);
      for (const { record, error } of bad) {
        const item = new Incoming(topic, partition, record);
        pipeline.skipOrThrow(item.decoded.origin, stage, error);
        deadLetters?.remember([item]);
        deadLetters?.add(item.decoded.origin, stage, error);
      }
      if (bad.length > 0) await deadLetters?.send();
    },
    saveProblems: () => problems.save(),
    onStored(recordCount) {
      counters.written += recordCount;
      counters.commits++;
    },
    setGauges: (gauges) => void (counters.gauges = gauges),
  });
}
