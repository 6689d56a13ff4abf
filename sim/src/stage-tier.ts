/** A tiered topic with one partition on the three brokers of a stage. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client/any-world';
import type { SimulatedNode } from './cluster/node.ts';
import { createTopic } from './requests/questions.ts';
import { ALL, type Stage, scenario } from './stage.ts';
import { type SimulatedStore, TIER_SETTINGS, TIERED_TOPIC } from './store/store.ts';

type Settings = Readonly<Record<string, string>>;
type Replica = NonNullable<ReturnType<NonNullable<SimulatedNode['insides']>['replicas']['byName']>>;

class TieredStage {
  readonly stage: Stage;
  readonly store: SimulatedStore;
  readonly client: Client;

  constructor(stage: Stage) {
    const { cluster } = stage;
    this.stage = stage;
    this.store = cluster.store;
    this.client = new Client(cluster.client('user'), {
      bootstrapServers: cluster.bootstrapServers,
    });
  }

  replica(id: number = this.stage.leader ?? -1): Replica {
    const replica = this.stage.cluster.node(id).insides?.replicas.byName('t', 0);
    assert.ok(replica);
    return replica;
  }

  until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    return this.stage.site.until(what, async () => ((await holds()) ? undefined : 'not yet'));
  }

  /** Writes batches, and waits until the brokers have no local records. */
  async fill(count = 20, ids: readonly number[] = ALL): Promise<void> {
    await this.stage.write(count);
    const { endOffset } = this.replica();
    await this.until('all records are remote', () =>
      ids.every((id) => this.replica(id).log.logStartOffset === endOffset),
    );
  }

  configure(settings: Settings, type: 'topic' | 'group' = 'topic', name = 't'): Promise<unknown> {
    const changes = Object.entries(settings).map(([key, value]) => ({
      name: key,
      operation: 'set' as const,
      value,
    }));
    return this.client.admin().alterConfigs([{ type, name, changes }]);
  }

  /** What the doctor is told. */
  async problems(id: number = this.stage.leader ?? -1): Promise<string> {
    const gauges = (await this.client.admin().describeGauges(id)) ?? [];
    const found = gauges.filter(({ name }) => /remote_storage_(failing|un)/.test(name));
    return found
      .map(
        ({ name, subject, code, records }) =>
          `${name} ${subject} ${code} ${JSON.stringify(records)}`,
      )
      .join('\n');
  }

  untilProblems(pattern: RegExp, id?: number): Promise<void> {
    return this.until(`the problems match ${pattern}`, async () =>
      pattern.test(await this.problems(id)),
    );
  }
}

export function tieredScenario(
  name: string,
  play: (tier: TieredStage, stage: Stage) => Promise<void>,
  settings: Settings = {},
): void {
  const withTopic = async (stage: Stage): Promise<void> => {
    const configs = { ...TIERED_TOPIC, 'min.insync.replicas': '1' };
    await createTopic(stage.site.connect(), {
      name: 't',
      partitionCount: 1,
      replicas: ALL,
      configs,
    });
    await play(new TieredStage(stage), stage);
  };
  scenario(name, 1, withTopic, { ...TIER_SETTINGS, ...settings });
}
