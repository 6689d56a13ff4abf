/** `@odradek/console/launcher`: runs the console in a child process of its node. */
import type { Socket } from 'node:net';
import { extname } from 'node:path';
import type { SocketServer } from '@odradek/rest/listener';
import { type ChildPlace, ServiceProcess } from '@odradek/rest/service-process';
import type { Recorder } from '../history/recorder.ts';
import type { ConsoleOptions } from '../sessions/options.ts';
import type { ConsoleMessages } from './console-process.ts';

export interface LaunchOptions extends ChildPlace {
  /** Called for each new process. The result is copied, so it cannot contain functions. */
  options(): ConsoleOptions;
  logLines(): readonly string[];
  /** Whether a request to Connect is worth the start of its worker. By default it is. */
  hasConnectors?(): boolean;
  /** The same for the SQL service. */
  hasViews?(): boolean;
  readonly recorder?: Recorder;
}

export class ConsoleLauncher implements SocketServer {
  readonly #options: LaunchOptions['options'];
  readonly #process: ServiceProcess<ConsoleMessages>;

  constructor({ options, logLines, hasConnectors, hasViews, recorder, ...place }: LaunchOptions) {
    this.#options = options;
    this.#process = new ServiceProcess({
      ...place,
      name: 'the console',
      script: new URL(`./console-process${extname(import.meta.url)}`, import.meta.url),
      // The console stores nothing, and could not finish its moves without the node.
      stopMsMax: 0,
      start: () => ({ options: options(), series: recorder?.history.series }),
      answer: () => ({
        logLines: logLines(),
        hasConnectors: hasConnectors?.() ?? true,
        hasViews: hasViews?.() ?? true,
      }),
    });
    if (recorder)
      recorder.onSample = (sample) => this.#process.update(() => ({ type: 'sample', sample }));
  }

  accept(socket: Socket): Promise<void> {
    return this.#process.accept(socket);
  }

  /** Hands the keys that `options` has now to a running process. */
  async renewKeys(): Promise<void> {
    this.#process.update(() => ({ type: 'keys', tls: this.#options().client.tls }));
  }

  stop(): Promise<void> {
    return this.#process.stop();
  }
}
