/** What a stand-in broker answers to the controller: its versions, its settings and its log sizes. */
import {
  type Chunk,
  decodeRequestHead,
  encodeResponseFrame,
  type RequestHead,
} from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { Connection } from '@odradek/world';

export interface Replica {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
}

const PARTITION_BYTES = 100 * 1024 * 1024;
const SIZE_BYTES = 4;
const served = [wire.apiVersions, wire.describeConfigs, wire.describeLogDirs];

export function answerController(
  connection: Connection,
  broker: { readonly replicas: readonly Replica[] },
): void {
  let received = Buffer.alloc(0);
  connection.start({
    // The controller sends one request at a time.
    onData: (chunk) => {
      received = Buffer.concat([received, chunk]);
      if (received.length < SIZE_BYTES || received.length < SIZE_BYTES + received.readInt32BE())
        return;
      connection.write(answerTo(decodeRequestHead(received.subarray(SIZE_BYTES)), broker.replicas));
      received = Buffer.alloc(0);
    },
    onDrain: () => undefined,
    onClose: () => undefined,
  });
}

function answerTo(head: RequestHead, replicas: readonly Replica[]): Chunk[] {
  const { apiKey, apiVersion: version, correlationId } = head;
  if (apiKey === wire.describeConfigs.request.apiKey)
    return encodeResponseFrame(wire.describeConfigs.response, version, correlationId, {
      results: [],
    });
  if (apiKey === wire.describeLogDirs.request.apiKey) {
    const topics = [...Map.groupBy(replicas, ({ topic }) => topic)].map(([name, own]) => ({
      name,
      partitions: own.map(({ partition }) => ({
        partitionIndex: partition,
        partitionSize: PARTITION_BYTES,
      })),
    }));
    const results = [{ logDir: '/data', topics }];
    return encodeResponseFrame(wire.describeLogDirs.response, version, correlationId, { results });
  }
  const apiKeys = served.map(({ request: { apiKey, versions } }) => ({
    apiKey,
    minVersion: versions.lowest,
    maxVersion: versions.highest,
  }));
  return encodeResponseFrame(wire.apiVersions.response, version, correlationId, { apiKeys });
}
