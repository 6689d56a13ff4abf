/** `@odradek/connect/built-in`: the plugins that every worker has. */
import { connectors } from './connectors/all.ts';
import { converters } from './converters/all.ts';
import type { Plugin } from './plugin/plugin.ts';
import { predicates, transforms } from './transforms/all.ts';

export const builtInPlugins: readonly Plugin[] = [
  ...connectors,
  ...converters,
  ...transforms,
  ...predicates,
];
