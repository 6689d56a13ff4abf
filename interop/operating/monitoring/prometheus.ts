/** A real Prometheus with our alert rules, in which a minute takes a second. */
import type { ChildProcess } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { monitoringFiles } from '@odradek/monitoring';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { ended, killGroup, runOrThrow, startInBackground } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';

interface Series {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [time: number, value: string];
}

interface Rule {
  readonly name: string;
  readonly query: string;
  readonly health: string;
  readonly state: string;
}

export class Prometheus implements AsyncDisposable {
  readonly #child: ChildProcess;
  readonly #address: string;

  static async start(targets: readonly string[]): Promise<Prometheus> {
    const folder = temporaryFolder('prometheus');
    const files = monitoringFiles(targets);
    const write = (change: (text: string) => string): void => {
      for (const name of ['prometheus.yml', 'alerts.yml'])
        writeFileSync(join(folder, name), change(files.get(name) ?? ''));
    };
    write((text) => text);
    await runOrThrow('promtool', ['check', 'config', join(folder, 'prometheus.yml')]);
    write((text) =>
      text
        .replaceAll('15s', '1s')
        .replaceAll(/(?<=\d)m\b/g, 's')
        .replaceAll(/(?<=_seconds > )\d+/g, (seconds) => String(Number(seconds) / 60)),
    );
    return new Prometheus(folder, `127.0.0.1:${await freePort()}`);
  }

  private constructor(folder: string, address: string) {
    const args = [
      `--config.file=${folder}/prometheus.yml`,
      `--storage.tsdb.path=${folder}/data`,
      `--web.listen-address=${address}`,
    ];
    this.#child = startInBackground('prometheus', args, { logFile: join(folder, 'log') });
    this.#address = address;
  }

  async query(query: string): Promise<readonly Series[]> {
    return (await this.#get<{ result: Series[] }>(`query?${new URLSearchParams({ query })}`))
      .result;
  }

  async rules(): Promise<readonly Rule[]> {
    const { groups } = await this.#get<{ groups: { rules: Rule[] }[] }>('rules');
    return groups.flatMap(({ rules }) => rules);
  }

  async #get<Data>(path: string): Promise<Data> {
    const response = await fetch(`http://${this.#address}/api/v1/${path}`);
    const text = await response.text();
    if (!response.ok) throw new Error(text);
    return JSON.parse(text).data;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    killGroup(this.#child, 'SIGTERM');
    await ended(this.#child);
  }
}
