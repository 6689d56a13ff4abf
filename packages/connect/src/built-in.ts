/** `@odradek/connect/built-in`: the plugins that every worker has. */
import { converters } from './converters/all.ts';
import type { Plugin } from './plugin/plugin.ts';
import { predicates, transforms } from './transforms/all.ts';

export const builtInPlugins: readonly Plugin[] = [...converters, ...transforms, ...predicates];
