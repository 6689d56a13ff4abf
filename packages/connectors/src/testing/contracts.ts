/** For tests: what the subjects of the built-in connectors' contracts share. */
import assert from 'node:assert/strict';
import { startBroker } from '@odradek/broker';
import {
  parseConfig,
  parseJson,
  type SinkConnector,
  type SourceConnector,
  type Struct,
} from '@odradek/connect';
import type { ContractConverter, Row } from '@odradek/connect/testing';
import { startRegistry } from '@odradek/schema-registry/server';
import { connectors } from '../index.ts';
import { registryConverters } from '../registry/converters.ts';

export function sourceNamed(ending: string): SourceConnector {
  const plugin = connectors.find(({ name }) => name.endsWith(ending));
  assert.ok(plugin?.type === 'source');
  return plugin;
}

export function sinkNamed(ending: string): SinkConnector {
  const plugin = connectors.find(({ name }) => name.endsWith(ending));
  assert.ok(plugin?.type === 'sink');
  return plugin;
}

/** Avro, JSON Schema and Protobuf, with a registry of their own. */
export async function startConverters(): Promise<
  AsyncDisposable & { readonly converters: Readonly<Record<string, ContractConverter>> }
> {
  await using stack = new AsyncDisposableStack();
  const { bootstrapServers } = stack.use(await startBroker());
  const { url } = stack.use(await startRegistry({ bootstrapServers }));
  const converters: Record<string, ContractConverter> = {};
  for (const { name, settings, create } of registryConverters) {
    const config = parseConfig(settings, { 'schema.registry.url': url });
    converters[name.replace(/.*\./, '')] = {
      ...(await create(config, 'value')),
      leavesOut: ({ type, value }) =>
        name.includes('Protobuf') && value === null && (type === 'array' || type === 'map')
          ? 'Protobuf cannot tell null from empty'
          : undefined,
    };
  }
  const running = stack.move();
  return { converters, [Symbol.asyncDispose]: () => running.disposeAsync() };
}

/** With `JSON.parse`, and each number as the text that it was written with. */
export function readJson(text: string): Struct {
  return JSON.parse(text, (_, value: unknown, context?: { source?: string }) => {
    const source = context?.source ?? '';
    if (typeof value !== 'number' || String(value) === source) return value;
    return /^-?\d{16,}$/.test(source) ? BigInt(source) : source;
  });
}

/** For systems whose payloads are text: the row that a source has passed on as JSON. */
export function rowInText(text: unknown): Struct {
  return parseJson(String(text), { exact: true }) as Struct;
}

export function lines(rows: readonly Row[]): string {
  return rows.map(({ json }) => `${json}\n`).join('');
}
