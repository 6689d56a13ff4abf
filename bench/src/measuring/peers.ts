/** The versions of the programs that the benchmark runs beside Odradek, from the files that pin them. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../../..');

/** Each peer's version is the first one in its file after the given text. */
const pins: readonly (readonly [peer: string, file: string, after: string])[] = [
  ['franz-go', 'bench/application-load/go.mod', 'twmb/franz-go '],
  ['librdkafka in confluent-kafka-go', 'bench/application-load/go.mod', 'confluent-kafka-go/v2 '],
  ['KafkaJS', 'interop/package.json', '"kafkajs"'],
  ['@platformatic/kafka', 'interop/package.json', '"@platformatic/kafka"'],
  ['kafka-crab-js', 'bench/src/clients/installed.ts', 'CRAB_VERSION ='],
  ['BullMQ', 'bench/package.json', '"bullmq"'],
  ['avsc', 'bench/package.json', '"avsc"'],
  ['ajv', 'bench/package.json', '"ajv"'],
  ['Protobuf-ES', 'bench/package.json', '"@bufbuild/protobuf"'],
  ['protobufjs', 'bench/package.json', '"protobufjs"'],
  ['DuckDB', 'bench/package.json', '"@duckdb/node-api"'],
  ['Apache’s Iceberg sink', 'bench/src/iceberg/pom.xml', '>iceberg-kafka-connect<'],
  ['Flink SQL', 'bench/src/sql/pom.xml', '<flink>'],
  ['Flink CEP', 'interop/processing/flink-cep/pom.xml', '<flink>'],
];

export function peerVersions(): Record<string, string> {
  const versions = pins.map(([peer, file, after]) => {
    const [, rest = ''] = readFileSync(join(root, file), 'utf8').split(after);
    const version = /^[^\d]{0,40}(\d+\.\d+\.\d+)/.exec(rest)?.[1];
    assert.ok(version, `${file} has no version of ${peer} after ${after}`);
    return [peer, version];
  });
  return Object.fromEntries(versions);
}
