/** The examples of the docs, pointed at the servers of the suite. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Properties, parseJson, type SourceRecord, toJsonText } from '@odradek/connect';
import { testSink, testSource } from '@odradek/connect/testing';
import { connectors } from '@odradek/connectors';
import type { SqlServer } from './sql-servers.ts';

export function blocksOf(page: string, language: string): readonly string[] {
  const text = readFileSync(join(import.meta.dirname, `../../../docs/connect/${page}.md`), 'utf8');
  return text
    .split(`\`\`\`${language}\n`)
    .slice(1)
    .map((rest) => rest.slice(0, rest.indexOf('```')));
}

export function example(page: string, index: number, port: number): Properties {
  const text = blocksOf(`connectors/${page}`, 'json')[index] ?? '';
  return JSON.parse(
    text.replace('localhost', '127.0.0.1').replace(/(?<=127\.0\.0\.1:|port": ")\d+/, String(port)),
  ).config;
}

/** With a slot and a publication of its own. */
export function captureOf({ kind, port }: SqlServer, table: string): Properties {
  if (kind !== 'postgresql')
    return { ...example('mysql', 0, port), 'table.include.list': `shop.${table}` };
  return {
    ...example('postgresql', 0, port),
    'table.include.list': `public.${table}`,
    'slot.name': table,
    'publication.name': table,
  };
}

export function jdbcOf({ kind, port }: SqlServer, type: 'sink' | 'source'): Properties {
  return {
    ...(type === 'sink' ? example('jdbc', 1, port) : example('jdbc-source', 0, port)),
    'connection.url': `jdbc:${kind}://127.0.0.1:${port}/shop`,
  };
}

export function openSource(properties: Properties): ReturnType<typeof testSource> {
  const plugin = pluginOf(properties);
  assert.equal(plugin?.type, 'source');
  return testSource(plugin, properties);
}

export function openSink(properties: Properties): ReturnType<typeof testSink> {
  const plugin = pluginOf(properties);
  assert.equal(plugin?.type, 'sink');
  return testSink(plugin, properties);
}

/** A field of each value as JSON. Throws if a value does not fit its schema. */
export function fields(records: readonly SourceRecord[], name: string): unknown[] {
  return records.map(
    ({ value, valueSchema }) => Object(parseJson(toJsonText(value, valueSchema)))[name],
  );
}

function pluginOf(properties: Properties) {
  return connectors.find(({ name, aliases = [] }) =>
    [name, ...aliases].includes(properties['connector.class'] ?? ''),
  );
}
