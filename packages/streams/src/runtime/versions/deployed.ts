/** An application as the cluster knows it, with either group protocol. */

import type {
  Client,
  GroupDescription,
  TopicDescription,
  WaitOptions,
} from '@odradek/client/any-world';
import { fit, sizesOf } from '../group/topic-sizes.ts';
import { type Format1, toFormat1 } from './format-1.ts';
import type { Manifest } from './manifest.ts';
import { readManifest, versionTopicOf } from './version-log.ts';

export interface DeployedApplication<Described = Format1> {
  readonly group: GroupDescription | undefined;
  /** Of the version that ran last. For one that stored none, it has what the group knows. */
  readonly manifest: Described | undefined;
  /** The topic with the manifest, if there is one. */
  readonly versionTopic: string | undefined;
  /** Why that version cannot run on the present topics. */
  readonly problem: string | undefined;
  /** All topics that the user may see. */
  readonly topics: readonly TopicDescription[];
}

export async function describeDeployed(
  client: Client,
  applicationId: string,
  options: WaitOptions = {},
): Promise<DeployedApplication> {
  const { manifest, ...rest } = await readDeployed(client, applicationId, options);
  // Programs were written against that form.
  return { ...rest, manifest: manifest && toFormat1(manifest) };
}

export async function readDeployed(
  client: Client,
  applicationId: string,
  options: WaitOptions,
): Promise<DeployedApplication<Manifest>> {
  const admin = client.admin();
  const [[group], topics] = await Promise.all([
    admin.describeGroups([applicationId], {
      ...options,
      skipMissing: true,
      types: ['streams', 'classic'],
    }),
    admin.describeTopics(undefined, options),
  ]);
  const log = topics.find(({ name }) => name === versionTopicOf(applicationId));
  const manifest = (log && (await readManifest(client, log, options))) ?? manifestIn(group);
  const problem = manifest && fit(manifest.subtopologies, sizesOf(topics)).problem;
  return { group, manifest, versionTopic: log?.name, problem, topics };
}

function manifestIn(group: GroupDescription | undefined): Manifest | undefined {
  if (!group?.topology) return undefined;
  const subtopologies = group.topology.subtopologies.map(({ stateChangelogTopics, ...rest }) => ({
    ...rest,
    changelogTopics: stateChangelogTopics,
    copartitioned: [],
  }));
  const stores = subtopologies.flatMap(({ changelogTopics }) =>
    changelogTopics.map(({ name }) => ({
      name: name.replace(`${group.id}-`, '').replace(/-changelog$/, ''),
      changelog: name,
    })),
  );
  return { subtopologies, stores };
}
