/** The converters that come along. */
import type { Converter } from '../plugin/plugin.ts';
import { jsonConverter } from './json-converter.ts';
import { primitiveConverters } from './primitives.ts';

export const converters: readonly Converter[] = [jsonConverter, ...primitiveConverters];
