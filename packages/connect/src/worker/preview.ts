/** Shows what becomes of a connector's first records. Nothing is written, committed or acknowledged. */
import { sinkSettings } from '../config/connector-settings.ts';
import { messageOf } from '../config/properties.ts';
import { type Setup, type SetupOptions, setUp } from '../config/setup.ts';
import { demandValid, validate } from '../config/validation.ts';
import { toJsonText } from '../data/json.ts';
import type { ConnectRecord } from '../data/record.ts';
import { onTrial, testSource } from '../harness/source-harness.ts';
import type { SourceConnector } from '../plugin/connector.ts';
import { type Properties, parseConfig } from '../plugin/settings.ts';
import {
  Incoming,
  type Item,
  Outgoing,
  type Stage,
  sinkStages,
  sourceStages,
} from '../tasks/stages.ts';

export interface PreviewOptions extends SetupOptions {
  readonly count: number;
  /** How long to wait for that many records. */
  readonly timeoutMs: number;
}

/** A record as text, after a stage. */
export interface PreviewStep {
  readonly stage: string;
  readonly text: string;
  readonly hasFailed?: boolean;
}

/** Returns the steps of each record. */
export async function preview(
  given: Properties,
  options: PreviewOptions,
): Promise<PreviewStep[][]> {
  const setup = await setUp(options);
  demandValid(await validate(setup, given));
  const properties = setup.variables.resolve(given);
  const connector = setup.plugins.connectorOf(properties);
  return Array.fromAsync(
    connector?.type === 'source'
      ? ofSource(connector, setup, properties, options)
      : ofSink(setup, properties, options),
  );
}

async function* ofSource(
  connector: SourceConnector,
  setup: Setup,
  properties: Properties,
  options: PreviewOptions,
) {
  const stages = await sourceStages(setup, properties);
  await using source = await testSource(onTrial(connector), properties);
  for (const record of await source.takeUpTo(options.count, options)) {
    yield [
      { stage: 'source', text: recordText(record) },
      ...(await stepsOf(new Outgoing(record), stages, bytesText)),
    ];
  }
}

async function* ofSink(setup: Setup, properties: Properties, { count, timeoutMs }: PreviewOptions) {
  const stages = await sinkStages(setup, properties);
  const config = parseConfig(sinkSettings, properties);
  await using client = setup.clients.open('connect-preview', 'consumer', properties);
  const consumer = client.consumer({
    topics: config['topics.regex'] ?? config.topics,
    autoOffsetReset: 'earliest',
    createTopics: false,
  });
  const signal = AbortSignal.timeout(timeoutMs);
  let left = count;
  try {
    for await (const record of consumer.records({ signal })) {
      const item = new Incoming(record.topic, record.partition, record);
      yield [
        { stage: 'topic', text: bytesText(item) },
        ...(await stepsOf(item, stages, ({ decoded }) => recordText(decoded))),
      ];
      if (--left === 0) return;
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

async function stepsOf<Own extends Item>(
  item: Own,
  stages: readonly Stage<Own>[],
  convertedText: (item: Own) => string,
): Promise<PreviewStep[]> {
  const steps: PreviewStep[] = [];
  for (const { apply, kind, setting: stage } of stages) {
    try {
      await apply(item);
    } catch (error) {
      return [...steps, { stage, text: `fails: ${messageOf(error)}`, hasFailed: true }];
    }
    if (item.isDropped) return [...steps, { stage, text: 'dropped' }];
    if (kind === 'TRANSFORMATION') steps.push({ stage, text: recordText(item.record) });
    // It is the last of the three.
    if (kind === 'HEADER_CONVERTER') steps.push({ stage: 'converters', text: convertedText(item) });
  }
  return steps;
}

function recordText({
  topic,
  key = null,
  keySchema,
  value,
  valueSchema,
  headers = [],
}: ConnectRecord): string {
  const rest = headers.map(
    (header) => ` header.${header.key}=${toJsonText(header.value, header.schema)}`,
  );
  return `topic=${topic} key=${toJsonText(key, keySchema)} value=${toJsonText(value, valueSchema)}${rest.join('')}`;
}

function bytesText({ record, key, value }: Incoming | Outgoing): string {
  const shown = (content: typeof key) =>
    content instanceof Uint8Array ? Buffer.from(content).toString() : content;
  return `topic=${record.topic} key=${shown(key)} value=${shown(value)}`;
}
