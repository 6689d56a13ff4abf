/** `@odradek/connectors`: the plugins that talk to other systems. */
import type { Plugin } from '@odradek/connect';
import { fileSink } from './file/sink.ts';
import { fileSource } from './file/source.ts';

export const connectors: readonly Plugin[] = [fileSource, fileSink];
