/**
 * Calls into the Kerberos library in a child process, one at a time. The library waits for the KDC within
 * a call, and parses what strangers send: neither a wait nor a crash may reach the event loop here.
 */
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { KerberosError } from '../../kerberos.ts';
import { Child } from '../children/child.ts';
import type { Contexts } from './contexts.ts';
import { type Call, type Reply, SERVE } from './messages.ts';

/** Less than a command waits, so that its error has the cause. */
const CALL_MS_MAX = 8000;
const CALLS_MAX = 10_000;

interface Waiting {
  readonly call: Call;
  readonly settle: (reply: Reply) => void;
}

export class LibraryProcess {
  readonly #configFile: string | undefined;
  /** What a call that takes too long says. */
  readonly #lateness: string;
  readonly #queue = new Set<Waiting>();
  #child: Child<Call, Reply> | undefined;
  /** Stays until its reply comes, also if nobody waits for it any more. */
  #running: Waiting | undefined;

  constructor(configFile: string | undefined, lateness: string) {
    this.#configFile = configFile;
    this.#lateness = lateness;
  }

  async call<Name extends keyof Contexts>(
    name: Name,
    ...args: Parameters<Contexts[Name]>
  ): Promise<ReturnType<Contexts[Name]>> {
    if (this.#queue.size >= CALLS_MAX)
      throw new KerberosError('unavailable', `${CALLS_MAX} calls wait for the Kerberos library.`);
    const child = (this.#child ??= this.#start());
    const { promise, resolve: settle } = Promise.withResolvers<Reply>();
    const waiting = { call: { name, args }, settle };
    const timer = setTimeout(() => settle(unavailable(this.#lateness)), CALL_MS_MAX);
    // Nobody waits for a context to be closed, so that does not keep the process alive.
    if (name === 'close') timer.unref();
    this.#queue.add(waiting);
    this.#sendNext(child);
    const reply = await promise;
    clearTimeout(timer);
    this.#queue.delete(waiting);
    if (reply.type === 'failure') throw new KerberosError(reply.problem, reply.message);
    return reply.value as ReturnType<Contexts[Name]>;
  }

  #sendNext(child: Child<Call, Reply>): void {
    const [next] = this.#queue;
    if (next === undefined || this.#running !== undefined) return;
    this.#queue.delete(next);
    this.#running = next;
    child.send(next.call);
  }

  #start(): Child<Call, Reply> {
    const configFile = this.#configFile;
    // The library would take a missing file for an empty one.
    if (configFile !== undefined && !existsSync(configFile))
      throw new KerberosError('configuration', `There is no Kerberos configuration ${configFile}.`);
    const child: Child<Call, Reply> = new Child({
      script: scriptPath(),
      args: [SERVE],
      execArgv: [],
      // The replay cache is in /var/tmp by default, which containers often cannot write.
      env: { TMPDIR: tmpdir(), ...process.env, ...(configFile && { KRB5_CONFIG: configFile }) },
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      stopMsMax: 0,
      onMessage: (reply) => {
        this.#running?.settle(reply);
        this.#running = undefined;
        this.#sendNext(child);
      },
    });
    child.unref();
    void child.ended.then(({ how }) => {
      const reply = unavailable(`The process of the Kerberos library has ended with ${how}.`);
      for (const waiting of [this.#running, ...this.#queue]) waiting?.settle(reply);
      this.#queue.clear();
      this.#running = undefined;
      this.#child = undefined;
    });
    return child;
  }
}

function unavailable(message: string): Reply {
  return { type: 'failure', problem: 'unavailable', message };
}

/** It lies beside this file in sources, packages and the command's bundle. */
function scriptPath(): string {
  // An application's bundle in CommonJS has an empty `import.meta`.
  const here: string | undefined = import.meta.url;
  const path = here && fileURLToPath(here.replace(/[^/]*$/, `kerberos-process${extname(here)}`));
  if (path && existsSync(path)) return path;
  throw new KerberosError(
    'library',
    "Kerberos runs a script of Odradek's package, which is not in this bundle. Mark the package as external.",
  );
}
