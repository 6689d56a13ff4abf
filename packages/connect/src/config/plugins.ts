/** The plugins of a worker, and how they are found by name and on `plugin.path`. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { readText } from '@odradek/world/node';
import { nearestName } from '@odradek/world/text';
import { builtInPlugins } from '../built-in.ts';
import { ConfigError } from '../data/errors.ts';
import * as api from '../index.ts';
import type { AnyConnector } from '../plugin/configure.ts';
import type { Plugin } from '../plugin/plugin.ts';
import type { Properties } from '../plugin/settings.ts';
import { messageOf } from './properties.ts';

/** What the REST API gives as the version of the worker and its plugins: Kafka's, which it follows. */
export const VERSION = '4.4.0';
export const pluginTypes = ['sink', 'source', 'converter', 'transformation', 'predicate'] as const;

type OfType<Type> = Extract<Plugin, { readonly type: Type }>;

export class Plugins {
  readonly all: readonly Plugin[];

  /** Of two with one name, that on the path replaces the given one, and that the built-in one. */
  static async load(given: readonly Plugin[], path: readonly string[]): Promise<Plugins> {
    const loaded = await Promise.all(path.flatMap(modulesIn).map(pluginsOf));
    return new Plugins([...builtInPlugins, ...given, ...loaded.flat()]);
  }

  private constructor(plugins: readonly Plugin[]) {
    this.all = [...new Map(plugins.map((each) => [each.name, each])).values()];
  }

  find<Type extends Plugin['type']>(
    name: string,
    ...types: readonly Type[]
  ): OfType<Type> | undefined {
    const candidates = this.#ofTypes(types);
    return (
      candidates.find((each) => each.name === name.trim()) ??
      candidates.find((each) => namesOf(each).includes(name.trim()))
    );
  }

  /** Throws `ConfigError`. */
  get<Type extends Plugin['type']>(name: string, ...types: readonly Type[]): OfType<Type> {
    const plugin = this.find(name, ...types);
    if (plugin !== undefined) return plugin;
    if (/^(["']).*\1$/.test(name.trim()))
      throw new ConfigError(
        `Class ${name} could not be found. In a properties file, quotes are part of the value: remove them from all values.`,
      );
    const similar = nearestName(name, this.#ofTypes(types).flatMap(namesOf));
    const advice =
      similar === undefined ? "Check the worker's plugin.path." : `Did you mean ${similar}?`;
    throw new ConfigError(`Class ${name} could not be found. ${advice}`);
  }

  connectorOf(properties: Properties): AnyConnector | undefined {
    return this.find(properties['connector.class'] ?? '', 'source', 'sink');
  }

  get connectors(): readonly AnyConnector[] {
    return this.#ofTypes(['source', 'sink']);
  }

  #ofTypes<Type extends Plugin['type']>(types: readonly Type[]): OfType<Type>[] {
    return this.all.filter((each): each is OfType<Type> =>
      types.some((type) => type === each.type),
    );
  }
}

/** As in Java, `a.b.FileSinkConnector` is also `FileSinkConnector` and `FileSink`. */
export function namesOf({
  name,
  aliases = [],
}: Pick<Plugin, 'name' | 'aliases'>): readonly string[] {
  const simple = name.slice(name.lastIndexOf('.') + 1);
  return [name, ...aliases, simple, simple.replace(/(?<=.)(Connector|Converter)$/, '')];
}

/** A path is a module, a package, or a directory of modules and packages. */
function modulesIn(path: string): readonly string[] {
  if (!existsSync(path)) throw new ConfigError(`plugin.path: ${path} does not exist`);
  if (statSync(path).isFile()) return [path];
  const entry = entryOf(path);
  if (entry !== undefined) return [entry];
  return readdirSync(path).flatMap((name) =>
    /(?<!\.test|\.d)\.m?[jt]s$/.test(name) ? join(path, name) : (entryOf(join(path, name)) ?? []),
  );
}

function entryOf(directory: string): string | undefined {
  const manifest = join(directory, 'package.json');
  if (!existsSync(manifest)) return undefined;
  const { exports, main } = JSON.parse(readText(manifest));
  const root = exports?.['.'] ?? exports;
  const entry = [root, root?.import, root?.default, main].find((each) => typeof each === 'string');
  return entry && join(directory, entry);
}

async function pluginsOf(file: string): Promise<readonly Plugin[]> {
  shareApi();
  try {
    const exported: Record<string, Partial<Plugin> | null> = await import(pathToFileURL(file).href);
    return Object.values(exported)
      .flat()
      .filter((each): each is Plugin => pluginTypes.some((type) => type === each?.type));
  } catch (error) {
    throw new ConfigError(`plugin.path: cannot load ${file}: ${messageOf(error)}`, {
      cause: error,
    });
  }
}

/**
 * Makes `@odradek/connect` mean the worker's own copy. Then a single file needs no `node_modules`,
 * and its `DataError` and `Decimal` are the classes that the worker knows.
 */
function shareApi(): void {
  const name = '@odradek/connect';
  if (Symbol.for(name) in globalThis) return;
  Reflect.set(globalThis, Symbol.for(name), api);
  const source = `export const { ${Object.keys(api).join()} } = globalThis[Symbol.for('${name}')];`;
  const url = `data:text/javascript,${encodeURIComponent(source)}`;
  registerHooks({
    resolve: (specifier, context, next) =>
      specifier === name ? { url, shortCircuit: true } : next(specifier, context),
  });
}
