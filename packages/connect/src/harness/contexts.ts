/** Prepares a connector's tasks as a worker does. */
import { ConfigError } from '../data/errors.ts';
import { type AnyConnector, type AnyContext, configure, divide } from '../plugin/configure.ts';
import type { Properties } from '../plugin/settings.ts';

/** Validates, and returns a context for each task of the first division. Log lines go to `lines`. */
export async function taskContexts(
  connector: AnyConnector,
  given: Properties,
  signal: AbortSignal,
  lines: string[],
): Promise<readonly AnyContext[]> {
  const at = (level: string) => (message: string, fields?: object) => {
    lines.push(`${level} ${message}${fields === undefined ? '' : ` ${JSON.stringify(fields)}`}`);
  };
  const log = { error: at('ERROR'), warn: at('WARN'), info: at('INFO'), debug: at('DEBUG') };
  const name = given['name'] ?? 'test';
  const contextOf = (properties: Properties): AnyContext => ({
    name,
    properties,
    config: configure(connector, properties),
    log,
    signal,
  });
  const context = contextOf({ name, ...given });
  const faults = Object.entries((await connector.validate?.(context.config)) ?? {});
  if (faults.length > 0) throw new ConfigError(faults.map((fault) => fault.join(': ')).join('\n'));
  for await (const tasks of divide(connector, context)) return tasks.map(contextOf);
  return [];
}
