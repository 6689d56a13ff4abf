/** Says where each group of the source would go on in the target, and can commit that there. */
import { ConfigError, setting, sourceConnector } from '@odradek/connect';
import { pause } from '@odradek/world/node';
import { unlessSilent } from '../tasks/silence.ts';
import { Checkpoints } from './checkpoints.ts';
import { checkClusters, createInternalTopic, openCluster, readToEnd } from './clusters.ts';
import { Failback } from './failback.ts';
import { commitInTarget } from './group-commit.ts';
import { ReplicationPolicy } from './policy.ts';
import { groupNotMoved, noOffsetSyncs } from './problems.ts';
import { schedule } from './schedule.ts';
import {
  intervalMs,
  javaClasses,
  mirrorSettings,
  patterns,
  replicationFactor,
  sharedSettings,
} from './settings.ts';

/** A new mirror writes its first offset syncs after it has created the topics and copied a batch. */
const FIRST_SYNC_MS_MAX = 60_000;

export const mirrorCheckpoint = sourceConnector({
  name: 'org.apache.kafka.connect.mirror.MirrorCheckpointConnector',
  summary:
    'Translates the offsets of consumer groups, so that consumers can move to the target cluster.',
  unsupported: javaClasses,
  hasRawRecords: true,
  otherSettings: sharedSettings,
  validate: ({ enabled }, context) => checkClusters(context, enabled ? ['source', 'target'] : []),
  settings: {
    ...mirrorSettings,
    groups: patterns(
      'The consumer groups whose offsets are translated, as regular expressions. The list of groups is refreshed for each checkpoint.',
      '.*',
    ),
    'groups.exclude': patterns('The groups to leave out.', 'console-consumer-.*, connect-.*, __.*'),
    'emit.checkpoints.enabled': setting.boolean(
      'Whether the translated offsets are written to the topic `SOURCE.checkpoints.internal`.',
      true,
    ),
    'emit.checkpoints.interval.seconds': setting.int('How often checkpoints are written.', 60),
    'sync.group.offsets.enabled': setting.boolean(
      "Whether the translated offsets are also committed in the target cluster. A group's offsets are committed only while the group has no members there.",
      false,
    ),
    'sync.group.offsets.interval.seconds': setting.int(
      'How often the translated offsets are committed in the target cluster.',
      60,
    ),
    'checkpoints.topic.replication.factor': replicationFactor,
  },

  async *tasks({ config }) {
    yield config.enabled && intervalMs(config, 'emit.checkpoints') < Infinity ? [{}] : [];
  },

  async *read(task) {
    const { config, signal, setProblem } = task;
    if (task.isTrial)
      throw new ConfigError(
        'this connector cannot be tried: it needs its internal topics, and commits offsets',
      );
    const policy = new ReplicationPolicy(config);
    await using source = await openCluster(task, 'source');
    await using target = await openCluster(task, 'target');
    const home = { source, target }[config['offset-syncs.topic.location']];
    await createInternalTopic(
      home,
      policy.offsetSyncsTopic,
      config['offset-syncs.topic.replication.factor'],
      signal,
    );
    await createInternalTopic(
      target,
      policy.checkpointsTopic,
      config['checkpoints.topic.replication.factor'],
      signal,
    );
    const checkpoints = new Checkpoints(policy);
    const options = { autoOffsetReset: 'earliest', isolation: 'read_committed' } as const;
    const [written, syncs] = [target.consumer(options), home.consumer(options)];
    await readToEnd(written, policy.checkpointsTopic, signal, (key, value) =>
      checkpoints.restore(key, value),
    );
    await written.close();

    const failback = new Failback(task, source, target);
    const commitMs = intervalMs(config, 'sync.group.offsets');
    const isCommitDue = schedule(commitMs);
    let syncsDueMs = Infinity;
    do {
      const commits = isCommitDue();
      await unlessSilent(
        task,
        readToEnd(syncs, policy.offsetSyncsTopic, signal, (key, value) =>
          checkpoints.addOffsetSync(key, value),
        ),
      );
      for (const { id, type } of await unlessSilent(task, source.admin().listGroups({ signal }))) {
        if (type === 'share' || !config.groups.matches(id) || config['groups.exclude'].matches(id))
          continue;
        const offsets = await source.admin().listGroupOffsets(id, undefined, { signal });
        const { records, standings } = checkpoints.translate(
          id,
          offsets.filter((each) => !failback.isEcho(each)),
        );
        yield records;
        if (!commits) continue;
        const outcomes = [
          await commitInTarget(target.admin(), id, standings, signal).catch(cannotCommit(id)),
          await failback.commit(id, offsets).catch(cannotCommit(id)),
        ];
        setProblem(groupNotMoved(id), outcomes[0] ?? outcomes[1]);
      }
      if (!checkpoints.lacksSyncs) syncsDueMs = Infinity;
      else syncsDueMs = Math.min(syncsDueMs, performance.now() + FIRST_SYNC_MS_MAX);
      setProblem(
        noOffsetSyncs(),
        performance.now() > syncsDueMs
          ? `no offsets can be translated, since ${policy.offsetSyncsTopic} is empty in the ${config['offset-syncs.topic.location']} cluster`
          : undefined,
      );
    } while (await pause(Math.min(commitMs, intervalMs(config, 'emit.checkpoints')), signal));
  },
});

function cannotCommit(group: string): (error: unknown) => string {
  return (error) => `cannot commit the offsets of the group ${group} in the target: ${error}`;
}
