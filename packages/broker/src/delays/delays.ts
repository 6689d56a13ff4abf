/** `@odradek/broker/delays`: runs a forwarder for each staging partition that this broker leads. See decision 0073. */
import { Client } from '@odradek/client/any-world';
import type { RecordInspector } from '@odradek/log';
import { ruleTopicOf } from '@odradek/wire/delays';
import type { Timer } from '@odradek/world';
import { DELAYS_CLIENT_ID } from '../replicas/refused-writes.ts';
import type { Replica } from '../replicas/replica.ts';
import type { DelayParts, DelayReport, RunningDelays } from '../report/delay-host.ts';
import { Forwarder, transactionalIdOf } from './forwarder.ts';
import { IDS_MAX, RequestCheck } from './request-check.ts';

/** The role of a replica may change some time after the metadata has. */
const UPDATE_MS = 500;

export function startDelays(parts: DelayParts): RunningDelays {
  return new Delays(parts);
}

class Delays implements RunningDelays {
  readonly #parts: DelayParts;
  readonly #forwarders = new Map<Replica, Forwarder>();
  readonly #stopListening: readonly (() => void)[];
  #client: Client | undefined;
  #timer: Timer | undefined;

  constructor(parts: DelayParts) {
    this.#parts = parts;
    const update = (): void => this.#updateIn(0);
    this.#stopListening = [parts.metadata.onChange(update), parts.site.onChange(update)];
    this.#update();
  }

  get reports(): DelayReport[] {
    return Array.from(this.#forwarders.values(), ({ report }) => report);
  }

  contractOf(
    replica: Replica,
    transactionalId: string | null,
  ): Pick<Replica, 'topic' | 'contract'> {
    const topic = ruleTopicOf(replica.topic);
    const isOwn = transactionalId === transactionalIdOf(replica);
    return { topic, contract: isOwn ? undefined : this.#parts.config.topic(topic).contract };
  }

  checkOf(
    replica: Replica,
    transactionalId: string | null,
    next?: RecordInspector,
  ): RecordInspector {
    const { world, config } = this.#parts;
    const target = ruleTopicOf(replica.topic);
    const { maxMessageBytes: bytesMax, cleanupCompact: needsKey } = config.logConfig(target);
    return new RequestCheck({
      ...{ nowMs: world.clock.nowMs(), target, bytesMax, needsKey, next },
      takesIds: (this.#forwarders.get(replica)?.idCount ?? 0) < IDS_MAX,
      ownEpoch: transactionalId === transactionalIdOf(replica) ? replica.leaderEpoch : undefined,
    });
  }

  wake(): void {
    for (const forwarder of this.#forwarders.values()) forwarder.readable();
  }

  stop(): void {
    for (const stopListening of this.#stopListening) stopListening();
    this.#timer?.cancel();
    this.#keep(new Set());
  }

  #updateIn(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#parts.world.clock.after(delayMs, () => this.#update());
  }

  #update(): void {
    const { metadata, replicas, site, config, stagingTopics } = this.#parts;
    const led = [...stagingTopics]
      .filter(
        (topic) => !site.sendsClientsAway && config.topic(topic).get('delayed.delivery.enable'),
      )
      .flatMap((topic) =>
        (metadata.state.topics.get(topic)?.partitions ?? []).flatMap(
          (_, index) => replicas.byName(topic, index) ?? [],
        ),
      )
      .filter(({ isLeader, isReadOnly, closed }) => isLeader && !isReadOnly && !closed);
    this.#keep(new Set(led));
    for (const replica of led)
      if (!this.#forwarders.has(replica)) this.#forwarders.set(replica, this.#forwarderOf(replica));
    if (stagingTopics.size > 0) this.#updateIn(UPDATE_MS);
  }

  #keep(led: ReadonlySet<Replica>): void {
    for (const [replica, forwarder] of this.#forwarders) {
      if (led.has(replica) && forwarder.leaderEpoch === replica.leaderEpoch) continue;
      forwarder.stop();
      this.#forwarders.delete(replica);
    }
    if (led.size > 0) return;
    void this.#client?.close({ signal: AbortSignal.abort() }).catch(() => undefined);
    this.#client = undefined;
  }

  #forwarderOf(replica: Replica): Forwarder {
    const { world, metadata, ownClient } = this.#parts;
    const target = ruleTopicOf(replica.topic);
    const countOf = (topic: string) => metadata.state.topics.get(topic)?.partitions.length;
    return new Forwarder(replica, {
      world,
      target,
      keepsPartition: () => countOf(target) === countOf(replica.topic),
      client: () =>
        (this.#client ??= new Client(world, {
          ...ownClient(),
          clientId: DELAYS_CLIENT_ID,
          enableMetricsPush: false,
        })),
    });
  }
}
