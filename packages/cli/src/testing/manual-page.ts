/**
 * Runs the commands of a page of the manual against real processes, in one shell and an empty folder.
 *
 * - Each `sh` block must succeed. Variables, functions and background jobs carry over.
 * - A `text` block right after it is its standard output, in which `…` stands for any text.
 * - Each `localhost:PORT` gets a free port, and so do the defaults of commands and of a bare `start`.
 * - A failure shows the end of each `*.log` in the folder.
 */
import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { freePorts } from '@odradek/world/testing/free-ports';

const root: string = join(import.meta.dirname, '../../../..');
const BLOCK_MS_MAX = 120_000;
/** Further processes of a node take the ports after its own. */
const PORT_STEP = 4;
const DONE = 'the block has ended';
const defaults = [
  'listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093',
  'console.listener=http://localhost:8080',
  'schema.registry.listener=http://localhost:8081',
  'gateway.listener=http://localhost:8082',
  'connect.listener=http://localhost:8083',
  'sql.listener=http://localhost:8432',
  'metrics.http.listener=http://localhost:9404',
]
  .map((setting) => ` --override ${setting}`)
  .join('');
const PROFILE =
  'profile=test\n[test]\nbootstrap.servers=localhost:9092\nschema.registry.url=http://localhost:8081\nconnect.url=http://localhost:8083\nsql.url=http://localhost:8432\n';

export class ManualPage implements AsyncDisposable {
  readonly folder: string = mkdtempSync(join(tmpdir(), 'odradek-page-'));
  readonly #ports: ReadonlyMap<string, number>;
  readonly #shell: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<unknown>;
  readonly #lines: AsyncIterator<string>;
  /** Those that have not run yet, each starting with its heading. */
  #sections: string[];
  #errors = '';

  /** `name` is the path of a page, from `docs/operate`. `later` are pages with further addresses. */
  static async open(name: string, ...later: string[]): Promise<ManualPage> {
    const text = readPage(name);
    const all = [text, defaults, ...later.map(readPage)].join('\n');
    const addresses = [...new Set(all.match(/localhost:\d+/g))];
    const ports = await freePorts(addresses.length, PORT_STEP);
    return new ManualPage(text, new Map(ports.map((port, at) => [addresses[at] ?? '', port])));
  }

  private constructor(text: string, ports: ReadonlyMap<string, number>) {
    this.#sections = text.split(/^## /m);
    this.#ports = ports;
    const profiles = join(this.folder, 'profiles');
    writeFileSync(profiles, this.withPorts(PROFILE));
    symlinkSync(join(root, 'bin'), join(this.folder, 'bin'));
    const env = { PATH: process.env['PATH'], HOME: this.folder, ODRADEK_PROFILES: profiles };
    this.#shell = spawn('sh', ['-e'], { cwd: this.folder, env, detached: true });
    this.#closed = once(this.#shell, 'close');
    this.#lines = createInterface(this.#shell.stdout)[Symbol.asyncIterator]();
    this.#shell.stderr.on('data', (chunk) => {
      this.#errors += String(chunk);
    });
    // The shell takes its nodes along, also when the test's process dies and its input ends.
    this.#shell.stdin.write("trap 'kill -KILL 0' EXIT\n");
  }

  /** Replaces the page's addresses by the real ones. */
  withPorts(text: string): string {
    return text.replaceAll(
      /localhost:\d+/g,
      (address) =>
        `localhost:${this.#ports.get(address) ?? assert.fail(`the page has no ${address}`)}`,
    );
  }

  /** Goes on with another page instead of the rest of this one. `open` must have seen its addresses. */
  turnTo(name: string): void {
    this.#sections = readPage(name).split(/^## /m);
  }

  /** Continues to the end of the section with this `##` heading; by default, of the page. */
  async runThrough(heading?: string): Promise<void> {
    const count =
      heading === undefined
        ? this.#sections.length
        : this.#sections.findIndex((each) => each.startsWith(`${heading}\n`)) + 1;
    const text = this.#sections.splice(0, count).join('');
    const blocks = [...text.matchAll(/```sh\n([^]*?)```\n(?:\n```text\n([^]*?)```)?/g)];
    assert.ok(blocks.length > 0, `no commands up to ${heading ?? 'the end'}`);
    for (const [, commands = '', expected = '…'] of blocks) {
      const parts = this.withPorts(expected)
        .split(/…\n?/)
        .map((part) => part.replaceAll(/[^\w\s]/g, '\\$&'));
      assert.match(await this.run(commands), new RegExp(`^${parts.join('[^]*')}$`));
    }
  }

  /** Runs commands in the page's shell, and returns their standard output. */
  async run(commands: string): Promise<string> {
    const script = commands.replaceAll(/odradek start(?= *(?:$|[>&]|2>|--))/gm, `$&${defaults}`);
    this.#errors = '';
    this.#shell.stdin.write(`{\n${this.withPorts(script)}\n} < /dev/null\necho '${DONE}'\n`);
    using _timer = setTimeout(() => this.#kill(), BLOCK_MS_MAX);
    let out = '';
    for (let line = await this.#lines.next(); line.done !== true; line = await this.#lines.next()) {
      if (line.value.endsWith(DONE)) return out + line.value.slice(0, -DONE.length);
      out += `${line.value}\n`;
    }
    await this.#closed;
    const logs = readdirSync(this.folder)
      .filter((name) => name.endsWith('.log'))
      .map((name) => `${name}:\n${readFileSync(join(this.folder, name), 'utf8').slice(-2000)}`);
    throw new Error(
      ['failed or timed out:', commands, out.slice(-2000), this.#errors, ...logs].join('\n'),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#kill();
    await this.#closed;
    rmSync(this.folder, { recursive: true, maxRetries: 5 });
  }

  #kill(): void {
    const { pid, exitCode, signalCode } = this.#shell;
    if (pid !== undefined && exitCode === null && signalCode === null)
      process.kill(-pid, 'SIGKILL');
  }
}

function readPage(name: string): string {
  return readFileSync(join(root, 'docs/operate', name), 'utf8');
}
