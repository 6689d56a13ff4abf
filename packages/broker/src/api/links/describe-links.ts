/**
 * DescribeLinks (1001, Odradek's own), version 0.
 * Does: returns the cluster links as this broker knows them. The client puts all brokers' views together.
 */
import type { Immutable } from '@odradek/machines';
import {
  type ClusterState,
  copiedAclsOf,
  LINK_TOKEN,
  linkCoordinator,
  linkedPartitionOf,
  linkNames,
  linkSettingsOf,
  topicsOfLink,
} from '@odradek/machines/cluster';
import { errorCode } from '@odradek/wire/errors';
import * as wire from '@odradek/wire/links';
import { SITE_LINK } from '@odradek/wire/sites';
import { isSecretSetting } from '@odradek/world/text';
import { handler } from '../handler.ts';

export const describeLinks = handler(wire.describeLinks, {
  permissions: ['Describe Cluster'],
  handle: (
    { link, withAcls },
    _context,
    { metadata: { state, appliedOffset }, links: { running } },
  ) => ({
    errorCode: errorCode.NONE,
    errorMessage: null,
    metadataOffset: appliedOffset,
    links: linkNames(state)
      .filter((name) => (link === null ? name !== SITE_LINK : name === link))
      .sort()
      .map((name) => ({
        name,
        coordinator: linkCoordinator(state),
        settings: settingsOf(state, name),
        topics: topicsOf(state, name),
        copiedAcls: withAcls ? copiedAclsOf(state, name) : [],
        led: running?.ledBy(name) ?? [],
        sync: running?.syncOf(name) ?? null,
      })),
  }),
});

function settingsOf(state: Immutable<ClusterState>, link: string) {
  return [...(linkSettingsOf(state, link) ?? [])]
    .filter(([name]) => name !== LINK_TOKEN)
    .map(([name, value]) => ({ name, value: isSecretSetting(name, value) ? null : value }));
}

function topicsOf(state: Immutable<ClusterState>, link: string) {
  const sorted = [...topicsOfLink(state, link)].sort(([a], [b]) => (a < b ? -1 : 1));
  return sorted.flatMap(([name, linked]) => {
    const partitions = state.topicsById
      .get(linked.topicId)
      ?.partitions.map(({ leaderEpoch }, number) => {
        const { sinceEpoch, missed } = linkedPartitionOf(state, name, number);
        return {
          leaderEpoch,
          sinceEpoch,
          missedFromOffset: missed?.fromOffset ?? -1,
          missedToOffset: missed?.toOffset ?? -1,
        };
      });
    return partitions === undefined ? [] : { ...linked, name, partitions };
  });
}
