/** A registry in a simulated world. It has no REST API: a forwarded registration is a call. */
import type { IncomingMessage } from 'node:http';
import { Client, type ClientOptions } from '@odradek/client/any-world';
import { HttpError, Reply } from '@odradek/rest';
import { loadFormat } from '@odradek/schemas';
import type { World } from '@odradek/world';
import { Election } from '../leader/election.ts';
import { Writer } from '../leader/writer.ts';
import { register } from '../rules/register.ts';
import { SchemaParser } from '../rules/schema-parser.ts';
import { SchemaStore } from '../store/schema-store.ts';

interface Registration {
  readonly subject: string;
  readonly schema: string;
}

export interface Registered extends Registration {
  readonly id: number;
  readonly version: number;
}

export interface SimulatedRegistry {
  register(registration: Registration, isForwarded: boolean): Promise<Reply>;
  /** With all that was written before the call. */
  versionsOf(subject: string): Promise<readonly Registered[]>;
}

interface SimulatedOptions extends ClientOptions {
  /** Its host. */
  readonly name: string;
  /** Leads to `register` on the other host. */
  ask(name: string, registration: Registration, timeoutMs: number): Promise<Reply>;
  /** The leader is about to write. */
  readonly onDecision: () => void;
}

// Loading it later would take real time.
await loadFormat('AVRO');

export async function startRegistryIn(
  world: World,
  { name, ask, onDecision, ...options }: SimulatedOptions,
  stack: AsyncDisposableStack,
): Promise<SimulatedRegistry> {
  const client = new Client(world, { ...options, callTimeoutMs: 10_000 });
  stack.defer(() => client.close().catch(() => undefined));
  const { signal: stopped } = stack.adopt(new AbortController(), (each) => each.abort());
  const layout = { topic: '_schemas', replicationFactor: 3, timeoutMs: 10_000 };
  const store = new SchemaStore(world, client, layout, stopped);
  await store.start();
  const identity = { scheme: 'http', host: name, port: 8081, master_eligibility: true } as const;
  const election = new Election(client, world.report, 'schema-registry', identity);
  election.join();
  const writer = new Writer(world, {
    ...{ store, election, stopped, tls: undefined },
    forward: ({ bytes }, { origin, timeoutMs }) =>
      ask(new URL(origin).hostname, JSON.parse(String(bytes)), timeoutMs),
  });
  const { state } = store;
  const catalog = { state, parser: new SchemaParser(state), defaultLevel: 'NONE' } as const;
  return {
    async register(registration, isForwarded) {
      const incoming = { headers: { 'x-forward': `${isForwarded}` } } as unknown as IncomingMessage;
      const request = { incoming, bytes: Buffer.from(JSON.stringify(registration)) };
      const whole = {
        ...registration,
        schemaType: 'AVRO',
        normalize: false,
        force: false,
      } as const;
      try {
        const result = await writer.write(request, () =>
          register(catalog, whole).finally(onDecision),
        );
        return result instanceof Reply ? result : Reply.json(200, result);
      } catch (error) {
        if (!(error instanceof HttpError)) throw error;
        return Reply.json(error.status, { error_code: error.code, message: error.message });
      }
    },
    async versionsOf(subject) {
      await store.catchUp();
      return state.versionsOf(subject);
    },
  };
}
