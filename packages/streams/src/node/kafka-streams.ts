/** The application for Node. */
import { channel } from 'node:diagnostics_channel';
import { stderr } from 'node:process';
import { nodeWorld, writeTo } from '@odradek/world/node';
import { KafkaStreams as AnyKafkaStreams, type StreamsOptions, type Topology } from '../index.ts';
import { SqliteDatabase } from './sqlite-database.ts';

export interface NodeStreamsOptions extends StreamsOptions {
  /** The log level, for messages on standard error; `warn` by default. */
  readonly logLevel?: 'error' | 'warn' | 'info' | 'debug';
}

/**
 * An application that runs a topology. Start it as often as you like: its members share the partitions.
 *
 * ```ts
 * await using streams = new KafkaStreams(builder.build(), {
 *   applicationId: 'shop',
 *   bootstrapServers: 'localhost:9092',
 * });
 * await streams.run();
 * ```
 */
export class KafkaStreams extends AnyKafkaStreams {
  constructor(topology: Topology, { logLevel = 'warn', ...options }: NodeStreamsOptions) {
    const report = { level: logLevel, name: options.applicationId, write: writeTo(stderr) };
    super(nodeWorld({ report }), topology, options, (directory) => new SqliteDatabase(directory));
    // `odradek streams run` finds the applications of a file this way.
    channel('odradek.streams.created').publish(this);
  }
}
