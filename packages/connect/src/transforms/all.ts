/** The transforms and predicates of Apache Kafka, under their Java names. */
import type { Transform } from '../plugin/plugin.ts';
import { cast } from './cast.ts';
import { flatten } from './flatten.ts';
import { dropHeaders, headerFrom, insertHeader } from './headers.ts';
import { insertField } from './insert-field.ts';
import { maskField } from './mask-field.ts';
import {
  extractField,
  hoistField,
  replaceField,
  setSchemaMetadata,
  valueToKey,
} from './reshape.ts';
import { filter, regexRouter, timestampRouter } from './routers.ts';
import { timestampConverter } from './timestamp-converter.ts';

export { predicates } from './predicates.ts';

export const transforms: readonly Transform[] = [
  cast,
  dropHeaders,
  extractField,
  filter,
  flatten,
  headerFrom,
  hoistField,
  insertField,
  insertHeader,
  maskField,
  regexRouter,
  replaceField,
  setSchemaMetadata,
  timestampConverter,
  timestampRouter,
  valueToKey,
].flat();
