/** The configuration of a connector in a file: properties, or JSON or YAML as the REST API has it. */

import { readdirSync, statSync } from 'node:fs';
import { join, parse } from 'node:path';
import type { ConnectorConfig } from '@odradek/operations/apply';
import { propertyEntries } from '@odradek/world/text';
import * as z from 'zod/mini';
import { readProperties } from '../connecting/client.ts';
import { CommandFailure } from '../process/failure.ts';
import { readText } from '../process/read-text.ts';
import { parseYaml, YamlError, type YamlNode } from '../process/yaml.ts';

const flat = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]));
/** `tasks` and `type` are in the response to `GET /connectors/NAME`. */
const wrapped = z.strictObject({
  name: z.string(),
  config: flat,
  tasks: z.optional(z.unknown()),
  type: z.optional(z.unknown()),
});

/** Of a directory, all `.json`, `.yaml`, `.yml` and `.properties` files are read. */
export function readConnectors(paths: readonly string[]): readonly ConnectorConfig[] {
  const files = paths.flatMap((path) => {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return path;
    return readdirSync(path)
      .filter((name) => /^[^.].*\.(json|ya?ml|properties)$/i.test(name))
      .sort()
      .map((name) => join(path, name));
  });
  const seen = new Map<string, string>();
  return files.map((file) => {
    const config = readConnector(file);
    if (seen.has(config.name))
      throw new CommandFailure(`${seen.get(config.name)} and ${file} both define ${config.name}`);
    seen.set(config.name, file);
    return config;
  });
}

/** Without a name, the connector has that of its file. */
export function readConnector(file: string): ConnectorConfig {
  const entries = /\.(json|ya?ml)$/i.test(file)
    ? Object.entries(readStructured(file))
    : readSettings(file);
  const config = Object.fromEntries(entries.map(([name, value]) => [name, String(value)]));
  if (!('connector.class' in config)) throw new CommandFailure(`${file} has no connector.class`);
  return { ...config, name: config['name']?.trim() ?? parse(file).name };
}

/** The last of two lines wins, which for a mask or a filter would publish what the first one hides. */
function readSettings(file: string): [name: string, value: string][] {
  const settings = readProperties(file);
  for (const [name, value] of propertyEntries(readText(file))) {
    if (settings.get(name) === value || !/\.(mask|exclude|truncate)\./.test(name)) continue;
    throw new CommandFailure(`${file} sets ${name} twice: join the values with a comma`);
  }
  return [...settings];
}

function readStructured(file: string): z.infer<typeof flat> {
  const text = readText(file);
  const refusal = (reason: string) => new CommandFailure(`cannot read ${file}: ${reason}`);
  let content: unknown;
  try {
    content = /\.json$/i.test(file) ? JSON.parse(text) : onlyDocument(text);
  } catch (error) {
    if (error instanceof YamlError) throw refusal(`line ${error.line}: ${error.message}`);
    throw error instanceof SyntaxError ? refusal(error.message) : error;
  }
  const { data } = wrapped.safeParse(content);
  if (data !== undefined) return { ...data.config, name: data.name };
  const alone = flat.safeParse(content);
  if (alone.success) return alone.data;
  const isWrapped = typeof content === 'object' && content !== null && 'config' in content;
  const [found] = (isWrapped ? wrapped.safeParse(content) : alone).error?.issues ?? [];
  const keys = found?.code === 'unrecognized_keys' ? found.keys.join(', ') : found?.path.join('.');
  throw refusal(
    'expected "name" and "config", or the settings alone, with a text or number for each' +
      (keys ? `. Check ${keys}` : ''),
  );
}

function onlyDocument(text: string): unknown {
  const [document, second] = parseYaml(text).filter(({ type }) => type !== 'empty');
  if (second === undefined) return document && plainOf(document, 0);
  throw new YamlError(second.line, 'a file has one connector; odradek apply takes several');
}

/** Settings are two levels deep at most, which also bounds the work for nested aliases. */
function plainOf(node: YamlNode, depth: number): unknown {
  if (node.type === 'text') return node.text;
  if (node.type === 'empty') return '';
  if (node.type === 'list' || depth === 2) return [];
  return Object.fromEntries(
    Array.from(node.entries, ([key, { value }]) => [key, plainOf(value, depth + 1)]),
  );
}
