/**
 * An SQL service in a simulated world, for the statements about views. Its worker runs in the same
 * process, and stored plans stand in for DuckDB.
 */
import { Client } from '@odradek/client/any-world';
import { loadFormat } from '@odradek/schemas';
import { KafkaStreams } from '@odradek/streams/any-world';
import type { World } from '@odradek/world';
import { assert } from '@odradek/world/assert';
import { snapshotDatabase } from '../../../streams/src/testing/snapshot-database.ts';
import { StoredCatalog } from '../catalog/stored-catalog.ts';
import { commandOf } from '../engine/commands.ts';
import type { ViewStatus } from '../model/view-status.ts';
import { runViewCommand } from '../service/lifecycle/statements.ts';
import { viewStatuses } from '../service/lifecycle/status.ts';
import type { SqlOptions } from '../service/options.ts';
import { followCatalog } from '../service/worker/follow-catalog.ts';
import { ViewWorker } from '../service/worker/view-worker.ts';
import type { Plan } from '../views/plan/plan.ts';
import type { WorkerPlatform } from '../views/runtime/running-view.ts';
import plans from './simulated-plans.json' with { type: 'json' };
import type { SimulatedSubjects } from './simulated-subjects.ts';

/** Over the topic `orders` with two partitions, whose values are `{"shop":TEXT,"total":INTEGER}`. */
export type PlannedQuery = keyof typeof plans;

export interface SimulatedService {
  readonly catalog: StoredCatalog;
  run(statement: string): Promise<unknown>;
  views(): Promise<readonly ViewStatus[]>;
}

interface SimulatedOptions {
  readonly bootstrapServers: string;
  readonly subjects: SimulatedSubjects;
}

export const avro = await loadFormat('AVRO');

const CALL_MS_MAX = 30_000;
const limits = { timeMsMax: 0, memoryBytesMax: 0, spillBytesMax: 0, queriesMax: 0 };

export function startServiceIn(
  world: World,
  { bootstrapServers, subjects }: SimulatedOptions,
  stack: AsyncDisposableStack,
): SimulatedService {
  const { report } = world;
  const platform = platformOf(world, subjects);
  const options: SqlOptions = { client: { bootstrapServers }, registry: { url: '' }, limits };
  const catalog = new StoredCatalog(platform, options.client, report);
  const stopping = new AbortController();
  const parts = { platform, options, report, catalog, stopping: stopping.signal };
  let worker: ViewWorker | undefined;
  let ending: Promise<unknown> | undefined;
  const onViews = (hasViews: boolean): void => {
    ending = Promise.all([ending, worker?.stop()]);
    worker = hasViews ? new ViewWorker(platform, options, '/views', report) : undefined;
  };
  void followCatalog(parts, { onViews });
  stack.defer(async () => {
    stopping.abort();
    onViews(false);
    await Promise.all([catalog.stop(), ending]);
  });
  return {
    catalog,
    async run(statement) {
      const command = commandOf(statement);
      assert(command.type === 'view', 'only statements about views are simulated');
      await using client = new Client(world, { bootstrapServers, callTimeoutMs: CALL_MS_MAX });
      const registry = subjects.clientIn(world);
      const actor = { user: 'user', principal: undefined, admin: client.admin(), registry };
      return await runViewCommand(command.view, parts, actor, async () => {
        assert('query' in command.view, 'only a query is planned');
        const plan = plans[command.view.query.value.trim() as PlannedQuery];
        return { plan: plan as unknown as Plan, cutTopics: [], warnings: [] };
      });
    },
    views: () => viewStatuses(parts, catalog.admin, undefined),
  };
}

function platformOf(world: World, subjects: SimulatedSubjects): WorkerPlatform {
  return {
    ...world,
    openClient(given) {
      const { logLevel: _, ...options } = given;
      return new Client(world, options);
    },
    openRegistry: () => subjects.clientIn(world),
    openStreams: (topology, options) =>
      new KafkaStreams(world, topology, options, (directory) =>
        snapshotDatabase(world.disk, directory),
      ),
  };
}
