/**
 * The service's side of its worker: it follows the catalog, and has a child process while there are views. It loads
 * nothing that runs a view.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { extname, join } from 'node:path';
import { ServiceProcess } from '@odradek/rest/service-process';
import type { LookUpAnswer, LookUpQuestion } from '../../model/session.ts';
import type { OwnParts } from '../lifecycle/parts.ts';
import { plainSaslOf } from '../logins.ts';
import { followCatalog } from './follow-catalog.ts';
import type { WorkerMessages } from './view-process.ts';

interface Parts extends OwnParts {
  /** Called once the catalog is read, and when the answer changes. */
  onViews(hasViews: boolean): void;
  /** Only called in a service that runs views. */
  onCatalogChange(): void;
}

/** For committing, saving the stores and leaving the groups. */
const STOP_MS_MAX = 10_000;
/** Rows live until the next commit. With less room for young objects, many would be copied twice. */
const YOUNG_MIB_MAX = 64;
/** Below this, a full collection would free little, and come again within seconds. */
const OLD_MIB_MIN = 128;
const LOOK_UP_MS_MAX = 2000;
const LOOK_UPS_MAX = 1000;

export class WorkerChild {
  /** A worker without a registry would fail on every input that has schemas. */
  readonly isEnabled: boolean;
  readonly #parts: Parts;
  readonly #lookUps = new Map<number, (answers: readonly LookUpAnswer[]) => void>();
  #lookUpCount = 0;
  #process: ServiceProcess<WorkerMessages> | undefined;
  #ending: Promise<unknown> | undefined;
  #temporaryDirectory: string | undefined;

  constructor(parts: Parts) {
    const { views, registry } = parts.options;
    this.#parts = parts;
    this.isEnabled = views?.hasWorker !== false && registry !== undefined;
    void followCatalog(parts, {
      onChange: () => {
        if (this.isEnabled) parts.onCatalogChange();
      },
      onViews: (hasViews) => {
        parts.onViews(hasViews);
        if (hasViews && this.isEnabled) this.#start();
        else this.#end();
      },
    });
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  /** Answers for no key if the worker cannot tell. */
  async lookUp(question: LookUpQuestion): Promise<readonly LookUpAnswer[]> {
    const id = this.#lookUpCount++;
    if (this.#lookUps.size >= LOOK_UPS_MAX) return [];
    if (this.#process?.update(() => ({ type: 'look up', id, question })) !== true) return [];
    const { promise, resolve } = Promise.withResolvers<readonly LookUpAnswer[]>();
    using _timer = setTimeout(() => resolve([]), LOOK_UP_MS_MAX);
    this.#lookUps.set(id, resolve);
    return await promise.finally(() => this.#lookUps.delete(id));
  }

  /** After the keys in the options were renewed. */
  renewKeys(): void {
    const { client, registry } = this.#parts.options;
    this.#process?.update(() => ({ type: 'keys', own: client.tls, ofRegistry: registry?.tls }));
  }

  async stop(): Promise<void> {
    this.#end();
    await this.#ending;
    if (this.#temporaryDirectory)
      rmSync(this.#temporaryDirectory, { recursive: true, force: true });
  }

  #start(): void {
    const { options, report } = this.#parts;
    this.#process = new ServiceProcess<WorkerMessages>({
      ...{ host: '', port: 0, tls: undefined, report },
      name: 'the SQL worker',
      script: new URL(`./view-process${extname(import.meta.url)}`, import.meta.url),
      stopMsMax: STOP_MS_MAX,
      execArgv: [
        `--max-semi-space-size=${YOUNG_MIB_MAX}`,
        `--initial-old-space-size=${OLD_MIB_MIN}`,
      ],
      hasWork: () => true,
      start: () => {
        const { sasl, ...client } = options.client;
        const isRenewed = sasl?.mechanism === 'OAUTHBEARER' || sasl?.mechanism === 'AWS_MSK_IAM';
        return {
          options: {
            ...options,
            userClient: undefined,
            client: isRenewed ? client : options.client,
          },
          renewedLogin: isRenewed ? sasl.mechanism : undefined,
          directory: this.#directory(),
        };
      },
      answer: () => plainSaslOf(options.client),
      onEvent: ({ id, answers }) => this.#lookUps.get(id)?.(answers),
    });
    this.#process.resume();
  }

  #end(): void {
    this.#ending = Promise.all([this.#ending, this.#process?.stop()]).then(() => undefined);
    this.#process = undefined;
  }

  /** The state on disk only saves its restoring, so a view need not fail for want of the directory. */
  #directory(): string {
    const directory = this.#parts.options.views?.stateDirectory;
    try {
      if (directory !== undefined) {
        mkdirSync(directory, { recursive: true, mode: 0o700 });
        return directory;
      }
    } catch (error) {
      this.#parts.report.warn('the state of views is kept in a temporary directory', {
        error: String(error),
        todo: 'set sql.views.state.directory to one that can be written',
      });
    }
    return (this.#temporaryDirectory ??= mkdtempSync(join(tmpdir(), 'odradek-sql-views-')));
  }
}
