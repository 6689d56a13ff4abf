/** What the copies of a history by sink connectors have in common. */
import type { History, Value } from './model.ts';
import { ask, type Platform } from './platform.ts';

export type Properties = Readonly<Record<string, string>>;

interface Problem {
  readonly code: string;
  readonly message: string;
  readonly advice: string;
}

interface Status {
  readonly state: string;
  readonly trace?: string;
  readonly problems?: readonly Problem[];
}

const plainKeyConverters = {
  text: 'org.apache.kafka.connect.storage.StringConverter',
  long: 'org.apache.kafka.connect.converters.LongConverter',
};

export function convertersOf({ urls }: Platform, { format, keyKind }: History): Properties {
  // The worker's default.
  if (format === 'captured as JSON') return {};
  let name = 'json.JsonSchemaConverter';
  if (/avro/i.test(format)) name = 'avro.AvroConverter';
  if (/protobuf/i.test(format)) name = 'protobuf.ProtobufConverter';
  const converter = `io.confluent.connect.${name}`;
  return {
    'key.converter': keyKind === 'schema' ? converter : plainKeyConverters[keyKind],
    'key.converter.schema.registry.url': urls['schema.registry'],
    'value.converter': converter,
    'value.converter.schema.registry.url': urls['schema.registry'],
  };
}

/** Throws if the connector or a task has failed. */
export async function problemsOf(connectorUrl: string): Promise<Problem[]> {
  const status: { connector: Status; tasks: Status[] } = JSON.parse(
    await ask(`${connectorUrl}/status`),
  );
  const parts = [status.connector, ...status.tasks];
  const failed = parts.find(({ state }) => state === 'FAILED');
  if (failed !== undefined) throw new Error(`${connectorUrl} has failed: ${failed.trace}`);
  return parts.flatMap(({ problems = [] }) => problems);
}

export function inAnyOrder(rows: readonly (readonly Value[])[]): string[] {
  return rows.map((row) => JSON.stringify(row)).sort();
}
