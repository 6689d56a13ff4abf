/**
 * Three schema registries elect leaders while they fail, and clients register new schemas at any of
 * them. An acknowledged schema keeps its id and version on all registries, and no id names two schemas.
 */
import {
  type Registered,
  type SimulatedRegistry,
  startRegistryIn,
} from '../../../packages/schema-registry/src/testing/simulated-registry.ts';
import { Violation } from '../checkers/violation.ts';
import { PROCESS_FAULTS } from '../faults/faults.ts';
import type { SimulatedWorld } from '../machine/machine.ts';
import { Instances } from './instances.ts';
import type { RunningWorkload, Workload, WorkloadContext } from './workload.ts';

const SUBJECTS = ['a', 'b', 'c'];
const REQUEST_MS_MAX = 10_000;
const CATCH_UP_MS_MAX = 200_000;
/** Longer than a session, so that a frozen leader is replaced. */
const AWAY_MS_MAX = 20_000;

export const schemaRegistries: Workload = {
  name: 'schema-registries',
  settings: {},
  faults: PROCESS_FAULTS,
  hasSessions: true,
  begin: (context) => new SchemaRegistries(context),
};

class SchemaRegistries implements RunningWorkload {
  readonly #context: WorkloadContext;
  readonly #registries: Instances<SimulatedRegistry>;
  readonly #user: SimulatedWorld;
  readonly #acknowledged: Registered[] = [];
  #schemaCount = 0;

  constructor(context: WorkloadContext) {
    const { cluster } = context;
    const { bootstrapServers } = cluster;
    this.#context = context;
    this.#user = cluster.client('registry-user');
    this.#registries = new Instances(context, 'registry', (world, stack) =>
      startRegistryIn(
        world,
        {
          bootstrapServers,
          name: world.process.name,
          ask: (name, registration, timeoutMs) =>
            this.#registries.call(world, name, timeoutMs, (it) => it.register(registration, true)),
          onDecision: () => this.#registries.noteWork(world),
        },
        stack,
      ),
    );
  }

  setup(): Promise<void> {
    return this.#registerAtEach();
  }

  async run(): Promise<void> {
    const clients = [1, 2, 3, 4].map(async () => {
      while (!this.#context.isOver) await this.#register(this.#registries.anyName);
    });
    await Promise.all([...clients, this.#registries.torment(AWAY_MS_MAX)]);
  }

  async check(): Promise<void> {
    await this.#registerAtEach();
    for (const name of this.#registries.names) {
      const stored = await this.#registries.call(this.#user, name, CATCH_UP_MS_MAX, (registry) =>
        Promise.all(SUBJECTS.map((subject) => registry.versionsOf(subject))),
      );
      this.#compare(name, stored.flat());
    }
    this.#registries.killAll();
  }

  #compare(name: string, stored: readonly Registered[]): void {
    const lineOf = ({ subject, version, id, schema }: Registered): string =>
      `${subject} version ${version}, id ${id}: ${schema}`;
    const lines = new Set(stored.map(lineOf));
    const lost = this.#acknowledged.map(lineOf).find((line) => !lines.has(line));
    if (lost !== undefined)
      throw new Violation('an acknowledged schema is kept', `${name} lacks ${lost}`);
    const twice = [...Map.groupBy(stored, ({ id }) => id).values()].find((each) => each.length > 1);
    if (twice !== undefined)
      throw new Violation('an id names one schema', twice.map(lineOf).join('; '));
  }

  async #registerAtEach(): Promise<void> {
    this.#registries.startAll();
    const { clock } = this.#user;
    const dueMs = clock.monotonicMs() + CATCH_UP_MS_MAX;
    for (const name of this.#registries.names)
      for (let failure = await this.#register(name); failure; failure = await this.#register(name))
        if (clock.monotonicMs() > dueMs) throw new Violation('registries recover', failure);
  }

  /** Returns why it was not acknowledged. */
  async #register(name: string): Promise<string | undefined> {
    const { random } = this.#context;
    await this.#user.clock.sleep(random.integer(400));
    const subject = SUBJECTS[random.integer(SUBJECTS.length)] ?? '';
    const schema = JSON.stringify({ type: 'fixed', name: 'F', size: ++this.#schemaCount });
    const { status, body } = await this.#registries
      .call(this.#user, name, REQUEST_MS_MAX, (it) => it.register({ subject, schema }, false))
      .catch((error: unknown) => ({ status: 0, body: String(error) }));
    if (status !== 200) return `${name}: ${String(body)}`;
    this.#acknowledged.push(JSON.parse(String(body)));
    return undefined;
  }
}
