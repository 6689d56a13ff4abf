/** Reads from a Kafka cluster what decides about its migration. It only describes and lists. */
import {
  type Difference,
  diskDifferences,
  featureDifferences,
  lockedOut,
  storedDifferences,
  trySettings,
} from '@odradek/broker/migration';
import { storedAcls } from '@odradek/broker/security';
import {
  type Admin,
  aclCreation,
  ClientError,
  type ConfigResource,
  isBrokerError,
} from '@odradek/client';
import { fetchText, nodeWorld, readBytesIfThere } from '@odradek/world/node';
import { some } from '@odradek/world/text';
import { othersRunning } from '../maintenance/others-running.ts';
import { describeStop, judgeStop } from '../maintenance/stop-verdict.ts';
import { CommandFailure } from '../process/failure.ts';

export interface Survey {
  readonly differences: Difference[];
  readonly checked: string[];
  readonly notChecked: { readonly check: string; readonly reason: string }[];
}

interface Scene {
  readonly admin: Admin;
  readonly values: NonNullable<Awaited<ReturnType<typeof trySettings>>['values']>;
  readonly signal: AbortSignal;
}

const checks: Readonly<Record<string, (scene: Scene) => Promise<Difference[]>>> = {
  versions,
  'stored settings': storedSettings,
  ACLs: acls,
  disks,
  'a restart of the node': restart,
};

export async function survey(
  admin: Admin,
  settings: ReadonlyMap<string, string>,
  { signal, onCheck }: { readonly signal: AbortSignal; readonly onCheck: (check: string) => void },
): Promise<Survey> {
  const { differences, values } = await trySettings(nodeWorld(), settings, { readFile, fetchText });
  const found: Survey = { differences, checked: ['settings'], notChecked: [] };
  let obstacle = 'the settings cannot be read';
  let scene = values && { admin, values, signal };
  for (const [check, run] of Object.entries(checks)) {
    try {
      if (scene === undefined) throw new CommandFailure(obstacle);
      onCheck(check);
      differences.push(...(await run(scene)));
      found.checked.push(check);
    } catch (error) {
      if (!(error instanceof ClientError || error instanceof CommandFailure)) throw error;
      found.notChecked.push({ check, reason: error.message });
      // Every user may ask for versions, so the others would only wait for the same failure.
      if (check === 'versions') [scene, obstacle] = [undefined, error.message];
    }
  }
  return found;
}

async function versions({ admin, signal }: Scene): Promise<Difference[]> {
  const { features } = await admin.describeVersions(undefined, { signal });
  return featureDifferences(new Map(features.map(({ name, level }) => [name, level])));
}

async function storedSettings({ admin, values, signal }: Scene): Promise<Difference[]> {
  // Kafka leaves out the topics that a user may not see, so only this shows that the list is complete.
  const { operations = [] } = await admin.describeCluster({ includeOperations: true, signal });
  if (!operations.includes('describe_configs'))
    throw new CommandFailure('the user may not read the settings of the cluster');
  const read = async (resources: readonly ConfigResource[], source: string) => {
    const described = await admin.describeConfigs(resources, { signal });
    return described.map(({ name, entries }) => {
      const own = entries.filter((each) => each.source === source);
      // Passwords come without their values.
      const known = own.flatMap((each) =>
        each.value === null ? [] : [[each.name, each.value] as const],
      );
      return [name, new Map(known)] as const;
    });
  };
  const ofBroker = async (name: string, source: string) =>
    (await read([{ type: 'broker', name }], source))[0]?.[1] ?? new Map<string, string>();
  const topics = (await admin.listTopics({ signal })).map(
    ({ name }) => ({ type: 'topic', name }) as const,
  );
  return storedDifferences(values, {
    default: await ofBroker('', 'DYNAMIC_DEFAULT_BROKER_CONFIG'),
    broker: values.roles.includes('broker')
      ? await ofBroker(String(values.nodeId), 'DYNAMIC_BROKER_CONFIG')
      : new Map(),
    topics: new Map(await read(topics, 'DYNAMIC_TOPIC_CONFIG')),
    groups: new Map(await read(await groupsWithSettings(admin, signal), 'DYNAMIC_GROUP_CONFIG')),
  });
}

async function groupsWithSettings(
  admin: Admin,
  signal: AbortSignal,
): Promise<readonly ConfigResource[]> {
  try {
    return await admin.listConfigResources(['group'], { signal });
  } catch (error) {
    // Kafka 4.0 cannot list them, but has only settings that every node here knows. Older ones have none.
    if (isBrokerError(error, 'UNSUPPORTED_VERSION')) return [];
    throw error;
  }
}

async function acls({ admin, values, signal }: Scene): Promise<Difference[]> {
  try {
    const entries = storedAcls((await admin.describeAcls({}, { signal })).map(aclCreation));
    return lockedOut(values, entries, {
      topics: (await admin.listTopics({ signal })).map(({ name }) => name),
      groups: (await admin.listGroups({ signal })).map(({ id }) => id),
    });
  } catch (error) {
    if (isBrokerError(error, 'SECURITY_DISABLED')) return [];
    throw error;
  }
}

async function disks({ admin, signal }: Scene): Promise<Difference[]> {
  const directories = await admin.describeLogDirectories(undefined, { signal });
  for (const { error } of directories) if (error !== undefined) throw error;
  return diskDifferences(directories);
}

async function restart({ admin, values: { nodeId }, signal }: Scene): Promise<Difference[]> {
  const running = await othersRunning(admin, nodeId, signal);
  const view = await describeStop(admin, { nodeId, running, votersWanted: 0, signal });
  const { obstacle, interrupted } = judgeStop(view);
  const differences: Difference[] = [];
  if (obstacle !== undefined) {
    const what = `Node ${nodeId} cannot stop now: ${obstacle}.`;
    differences.push({ effect: 'stops', what, remedy: 'Wait for that, and check again.' });
  }
  if (interrupted.length > 0) {
    const what = `While node ${nodeId} is down, these are not writable: ${some(interrupted)}.`;
    const remedy =
      'Accept the interruption, or have three voters, and more replicas than min.insync.replicas.';
    differences.push({ effect: 'differs', what, remedy });
  }
  return differences;
}

function readFile(path: string): Uint8Array | undefined {
  const advice = "Run this as the node's user.";
  return readBytesIfThere(path, (message) => new CommandFailure(message, advice));
}
