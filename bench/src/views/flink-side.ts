/** Nexmark in Flink SQL: one JVM that reads the same topics, and writes Avro to the same broker. */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { type BrokerNode, type Found, flinkProgram, temporaryFolder } from '@odradek/interop';
import { cpuSecondsOfAll } from '../measuring/process-cost.ts';
import { eventTables, firstColumnOf, tableNames } from './nexmark-events.ts';
import { flink, type NexmarkQuery } from './nexmark-queries.ts';

export function flinkClassPath(): Promise<Found<string>> {
  const source = join(import.meta.dirname, '../../java/FlinkNexmark.java');
  return flinkProgram('flink-nexmark', [source], join(import.meta.dirname, '../sql/pom.xml'));
}

export class FlinkSide implements Disposable {
  readonly #node: BrokerNode;
  readonly #child: ChildProcessByStdio<Writable, Readable, Readable>;
  readonly #lines: AsyncIterator<string>;
  #errors = '';

  constructor(classPath: string, node: BrokerNode) {
    const checkpoints = temporaryFolder('flink-checkpoints');
    mkdirSync(checkpoints, { recursive: true });
    const args = [
      '-Xms6g',
      '-Xmx6g',
      '-XX:+UseParallelGC',
      '-cp',
      classPath,
      'FlinkNexmark',
      checkpoints,
    ];
    this.#node = node;
    this.#child = spawn('java', args);
    this.#child.stderr.on(
      'data',
      (text) => (this.#errors = `${this.#errors}${text}`.slice(-20_000)),
    );
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
  }

  /** The processor seconds of Flink and the broker, without the planning. The topic must exist. */
  async run({ text, key }: NexmarkQuery, prefix: string, topic: string): Promise<number> {
    const servers = `'properties.bootstrap.servers' = '${this.#node.bootstrap}'`;
    for (const name of tableNames) {
      const expiry = (text: string) => (name === 'auction' ? text : '');
      const time = (column: string) => `CAST(TO_TIMESTAMP_LTZ(${column}, 3) AS TIMESTAMP(3))`;
      const names = eventTables[name].replaceAll(/ [A-Z]+/g, '');
      await this.#execute(`DROP TEMPORARY VIEW IF EXISTS ${name}`);
      await this.#execute(`DROP TEMPORARY TABLE IF EXISTS all_${name}`);
      await this.#execute(`CREATE TEMPORARY TABLE all_${name} (${eventTables[name].replaceAll('VARCHAR', 'STRING')},
        extra STRING, date_time BIGINT, ${expiry('expires BIGINT,')} ts AS ${time('date_time')}, WATERMARK FOR ts AS ts - INTERVAL '4' SECOND)
        WITH ('connector' = 'kafka', 'format' = 'json', 'topic' = '${prefix}${name}', ${servers}, 'properties.group.id' = 'flink',
          'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = 'latest-offset')`);
      await this.#execute(`CREATE TEMPORARY VIEW ${name} AS SELECT ${names}, extra AS ${name}_extra, ts
        ${expiry(`, ${time('expires')} AS expires`)} FROM all_${name} WHERE ${firstColumnOf(name)} >= 0`);
    }
    const [primaryKey, formats] =
      key === undefined
        ? ['', `'connector' = 'kafka', 'format' = 'avro'`]
        : [
            `, PRIMARY KEY (${key}) NOT ENFORCED`,
            `'connector' = 'upsert-kafka', 'key.format' = 'avro', 'value.format' = 'avro'`,
          ];
    await this.#execute(`CREATE TEMPORARY VIEW ${topic}_query AS ${text(flink)}`);
    await this.#execute(
      `CREATE TABLE ${topic} (COLUMNS_OF(${topic}_query)${primaryKey}) WITH (${formats}, 'topic' = '${topic}', ${servers})`,
    );
    return this.#execute(`INSERT INTO ${topic} SELECT * FROM ${topic}_query`);
  }

  [Symbol.dispose](): void {
    this.#child.kill('SIGKILL');
  }

  async #execute(statement: string): Promise<number> {
    const seconds = () => cpuSecondsOfAll([this.#child.pid ?? 0, this.#node.pid]);
    this.#child.stdin.write(`${statement.replaceAll('\n', ' ')}\n`);
    await this.#until('submitted');
    const before = seconds();
    await this.#until('done');
    return seconds() - before;
  }

  async #until(word: string): Promise<void> {
    for (let line = await this.#lines.next(); line.value !== word; line = await this.#lines.next())
      if (line.done)
        throw new Error(`Flink has ended:\n${this.#errors.replaceAll(/\n\tat .*/g, '')}`);
  }
}
