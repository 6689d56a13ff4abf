/** A worker in a simulated world. It has no REST API: requests between workers are calls. */
import { Client } from '@odradek/client/any-world';
import { HttpError } from '@odradek/rest';
import type { World } from '@odradek/world';
import { type SetupOptions, setUp } from '../config/setup.ts';
import type { askWorker } from '../group/requests.ts';
import type { Properties } from '../plugin/settings.ts';
import { type Api, assemble } from '../worker/assemble.ts';
import { Elsewhere, rebalancing } from '../worker/leader.ts';
import { Loggers } from '../worker/loggers.ts';

export type Worker = Api;

interface SimulatedOptions extends SetupOptions {
  /** Its host. */
  readonly name: string;
  /** Leads to `answerWorker` on the other host. */
  ask(name: string, line: string, body: unknown): Promise<void>;
}

export async function assembleIn(
  world: World,
  { name, ask, ...options }: SimulatedOptions,
  stack: AsyncDisposableStack,
): Promise<Worker> {
  const setup = await setUp(options, { ...world, connect: (each) => new Client(world, each) });
  const askOther = (url: string, line: string, how?: { readonly body?: unknown }) =>
    ask(new URL(url).hostname, line, how?.body);
  const given = {
    workerId: name,
    url: `http://${name}/`,
    tls: undefined,
    askWorker: askOther as typeof askWorker,
    loggers: new Loggers(world.report, 'info'),
    report: world.report,
  };
  const { signal } = new AbortController();
  const unpaired = {
    signal,
    expired: signal,
    writableMs: () => Infinity,
    isAtStandby: () => true,
    clientOptions: () => ({}),
  };
  return assemble({ ...setup, ...given, tenure: unpaired }, stack);
}

export async function answerWorker({ leader }: Worker, line: string, body: unknown): Promise<void> {
  const [, name = '', what] = /\/connectors\/(.+)\/(tasks|fence)$/.exec(line) ?? [];
  if (what === undefined) throw new HttpError(404, `${line} is not simulated`);
  try {
    await (what === 'tasks' ? leader.putTasks(name, body as Properties[]) : leader.fence(name));
  } catch (error) {
    throw error instanceof Elsewhere ? rebalancing() : error;
  }
}
