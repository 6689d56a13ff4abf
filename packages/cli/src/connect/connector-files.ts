/** The configuration of a connector in a file: properties, or JSON as the REST API takes it. */
import { readdirSync, statSync } from 'node:fs';
import { join, parse } from 'node:path';
import * as z from 'zod/mini';
import { readProperties } from '../connecting/client.ts';
import { CommandFailure } from '../process/failure.ts';
import { readText } from '../process/read-text.ts';

export type ConnectorConfig = Readonly<Record<string, string>> & { readonly name: string };

const flat = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]));
const wrapped = z.strictObject({ name: z.string(), config: flat });

/** Of a directory, all `.json` and `.properties` files are read. */
export function readConnectors(paths: readonly string[]): readonly ConnectorConfig[] {
  const files = paths.flatMap((path) => {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return path;
    return readdirSync(path)
      .filter((name) => /^[^.].*\.(json|properties)$/i.test(name))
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
  const entries = /\.json$/i.test(file)
    ? Object.entries(readJson(file))
    : [...readProperties(file)];
  const config = Object.fromEntries(entries.map(([name, value]) => [name, String(value)]));
  if (!('connector.class' in config)) throw new CommandFailure(`${file} has no connector.class`);
  return { ...config, name: config['name']?.trim() ?? parse(file).name };
}

function readJson(file: string): z.infer<typeof flat> {
  const text = readText(file);
  try {
    const json: unknown = JSON.parse(text);
    const { data } = wrapped.safeParse(json);
    return data === undefined ? flat.parse(json) : { ...data.config, name: data.name };
  } catch (error) {
    const reason =
      error instanceof SyntaxError
        ? error.message
        : 'expected {"name": …, "config": {…}} or the settings alone, with strings as values';
    throw new CommandFailure(`cannot read ${file}: ${reason}`);
  }
}
