/** Checks the topics that hold the state of the cluster's services, and the schema registry. */
import { ClientError } from '@odradek/client';
import type { Patient, Symptoms } from './check.ts';
import { shortInternalTopics } from './health.ts';

export interface Registry {
  readonly url: string;
  /** Sends any request to it. */
  ask(): Promise<unknown>;
}

const compacted =
  /^(__consumer_offsets|__transaction_state|_schemas|_sql-catalog|_?connect-(configs|offsets|status))$/;

export async function checkInternalTopics(patient: Patient): Promise<Symptoms> {
  const { admin, how, partitions } = patient;
  const names = new Set(
    partitions.map(({ topic }) => topic).filter((name) => compacted.test(name)),
  );
  const [short, described] = await Promise.all([
    shortInternalTopics(patient),
    admin.describeConfigs(
      Array.from(names, (name) => ({ type: 'topic', name })),
      { ...how, keys: ['cleanup.policy'] },
    ),
  ]);
  return {
    InternalTopicBelowFactor: short.map((text) => ({
      text,
      names: { TOPIC: text.slice(0, text.indexOf(' ')) },
    })),
    InternalTopicExpires: described
      .filter(({ entries }) => entries.some(({ value }) => value?.includes('delete')))
      .map(({ name }) => ({ text: name, names: { TOPIC: name } })),
  };
}

export async function checkRegistry({ url, ask }: Registry): Promise<Symptoms> {
  try {
    await ask();
    return {};
  } catch (error) {
    // A refused login says nothing about the registry.
    if (!(error instanceof ClientError) || !error.isRetriable) throw error;
    return { RegistryUnreachable: [`${url}: ${error.message}`] };
  }
}
