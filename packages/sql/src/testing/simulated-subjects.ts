/** A schema registry for simulated services: subjects in memory, behind a slow link that loses requests and responses. */
import { RegistryClient, RegistryError } from '@odradek/client/schema-registry';
import type { World } from '@odradek/world';

const LATENCY_MS_MAX = 50;

export class SimulatedSubjects {
  /** The chance that a request is lost, and again that its response is. */
  lossRate = 0;
  /** By id, from 1. */
  readonly #schemas: string[] = [];
  readonly #subjects = new Map<string, string[]>();

  get names(): readonly string[] {
    return [...this.#subjects.keys()];
  }

  schemaOf(id: number): string | undefined {
    return this.#schemas[id - 1];
  }

  has(subject: string, id: number): boolean {
    return this.#subjects.get(subject)?.includes(this.schemaOf(id) ?? '') ?? false;
  }

  clientIn({ clock, random }: World): RegistryClient {
    const travel = async (): Promise<void> => {
      await clock.sleep(random.integer(LATENCY_MS_MAX));
      if (random.fraction() < this.lossRate) throw new RegistryError('no response', 0);
    };
    const client = new RegistryClient({ url: 'http://registry.invalid' });
    client.request = async <Result>(method: string, path: string, body?: unknown) => {
      await travel();
      const result = this.#answer(method, path, (body as { schema: string } | undefined)?.schema);
      await travel();
      return result as Result;
    };
    return client;
  }

  #answer(method: string, path: string, schema = ''): unknown {
    const [, , subject = '', versions] = path.replace(/\?.*/, '').split('/');
    const known = this.#subjects.get(subject) ?? [];
    if (method === 'POST' && versions !== undefined) {
      if (!this.#schemas.includes(schema)) this.#schemas.push(schema);
      if (!known.includes(schema)) known.push(schema);
      this.#subjects.set(subject, known);
    }
    if (method === 'POST' && known.includes(schema)) {
      const [id, version] = [this.#schemas.indexOf(schema) + 1, known.indexOf(schema) + 1];
      return { subject, schema, id, version };
    }
    if (method === 'DELETE' && this.#subjects.delete(subject)) return [];
    throw new RegistryError(`${path} is not found`, 404, 40_401);
  }
}
