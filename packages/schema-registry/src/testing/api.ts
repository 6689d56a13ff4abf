/** A registry with its own broker, and short ways to call it. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { startBroker } from '@odradek/broker';
import { type RunningRegistry, type StartRegistryOptions, startRegistry } from '../server.ts';

class Api {
  readonly registry: RunningRegistry;

  constructor(registry: RunningRegistry) {
    this.registry = registry;
  }

  /** `line` is such as `GET /subjects`. */
  send(line: string, body?: unknown): Promise<Response> {
    const [method = '', path] = line.split(' ');
    return fetch(`${this.registry.url}${path}`, {
      method,
      headers: { 'content-type': 'application/vnd.schemaregistry.v1+json' },
      body: JSON.stringify(body),
    });
  }

  async call(line: string, body?: unknown): Promise<Record<string, unknown>> {
    const response = await this.send(line, body);
    return JSON.parse((await response.text()) || 'null');
  }

  /** A number is an error code. Of an object, only the expected fields are compared. */
  async expect(line: string, expected: number | object, body?: unknown): Promise<void> {
    const answer = await this.call(line, body);
    const wanted = typeof expected === 'number' ? { error_code: expected } : expected;
    const got = Array.isArray(wanted)
      ? answer
      : Object.fromEntries(Object.keys(wanted).map((key) => [key, answer[key]]));
    assert.deepEqual(got, wanted, `${line}: ${JSON.stringify(answer)}`);
  }

  register(
    subject: string,
    body: object,
    expected: number | object = { error_code: undefined },
  ): Promise<void> {
    return this.expect(`POST /subjects/${subject}/versions`, expected, body);
  }
}

/** Everything is stopped at the end of the test. */
export async function setUp(t: TestContext) {
  const stack = new AsyncDisposableStack();
  t.after(() => stack.disposeAsync());
  const { bootstrapServers } = stack.use(await startBroker());
  const another = async (options: Partial<StartRegistryOptions> = {}): Promise<Api> =>
    new Api(
      stack.use(await startRegistry({ bootstrapServers, report: { level: 'error' }, ...options })),
    );
  return { bootstrapServers, another, api: await another() };
}

/** An Avro record. Fields whose names end with `?` have a default. */
export function record(name: string, ...names: readonly string[]): { schema: string } {
  const fields = names.map((field) =>
    field.endsWith('?')
      ? { name: field.slice(0, -1), type: 'int', default: 0 }
      : { name: field, type: 'int' },
  );
  return { schema: JSON.stringify({ type: 'record', name, fields }) };
}
