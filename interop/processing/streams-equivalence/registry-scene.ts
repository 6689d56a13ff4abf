/** A broker and a registry that live as long as the tests of a file. */
import test from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client, serdes } from '@odradek/client';
import {
  RegistryClient,
  RegistrySerde,
  type RegistrySerdeOptions,
} from '@odradek/client/schema-registry';
import { startRegistry } from '@odradek/schema-registry/server';

export type Row = Record<string, string | number>;

const stack = new AsyncDisposableStack();
test.after(() => stack.disposeAsync());
const settings = {
  'group.streams.heartbeat.interval.ms': '200',
  'group.streams.min.heartbeat.interval.ms': '200',
};
export const { bootstrapServers } = stack.use(await startBroker({ settings }));
const { url } = stack.use(await startRegistry({ bootstrapServers }));
export const client = stack.use(new Client({ bootstrapServers }));
export const registry = new RegistryClient({ url });

export const record = (name: string, ...fields: string[]) => ({
  type: 'record',
  name,
  fields: fields.map((field) => ({ name: field, type: 'string', default: '' })),
});
/** With a client of its own, so that it knows only what it has loaded. */
export const serdeOf = (options?: RegistrySerdeOptions) =>
  new RegistrySerde<Row>(new RegistryClient({ url }), options);
export const rows = (options?: RegistrySerdeOptions) => ({
  key: serdes.string,
  value: serdeOf(options),
});
