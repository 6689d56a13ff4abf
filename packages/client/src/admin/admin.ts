/**
 * The admin client's public interface. If some of several items fail, the others are still done. A
 * single failure is thrown as it is, several as one `PartialError`.
 *
 * The operations are implemented in the other files of this folder.
 */

import type { World } from '@odradek/world';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import { Coordinators } from '../cluster/coordinators.ts';
import type { TopicPartition } from '../cluster/topic-partition.ts';
import type { RecordBlock } from '../consumer/block.ts';
import * as committed from '../offsets/committed.ts';
import {
  type FindOptions,
  type FoundOffset,
  findOffsets,
  type OffsetQuestion,
} from '../offsets/find-offsets.ts';
import * as acls from './acls.ts';
import { BackupRequests } from './backup-requests.ts';
import { BatchSource } from './batch-source.ts';
import * as quotas from './client-quotas.ts';
import * as ofCluster from './cluster.ts';
import * as configs from './configs.ts';
import { waitForMetadata } from './current-metadata.ts';
import * as tokens from './delegation-tokens.ts';
import * as descriptions from './group-descriptions.ts';
import * as groups from './groups.ts';
import { LinkRequests } from './links.ts';
import type { GroupAccess } from './many-groups.ts';
import { type BlockPosition, readBlock } from './read-block.ts';
import * as moves from './reassignments.ts';
import { RepeatableBatches } from './repeatable-batches.ts';
import { type ReplicaPosition, readReplica } from './replica-batches.ts';
import * as directories from './replica-directories.ts';
import * as shares from './share-group-offsets.ts';
import { SiteRequests } from './site.ts';
import { Terms } from './terms.ts';
import * as changes from './topic-changes.ts';
import { describeTopicPartitions, type TopicDetails } from './topic-partitions.ts';
import * as topics from './topics.ts';
import * as ofTransactions from './transactions.ts';
import * as users from './users.ts';
import * as voters from './voters.ts';

/**
 * Inspects and changes a cluster.
 *
 * ```ts
 * await using admin = client.admin();
 * await admin.createTopics([{ name: 'orders', partitions: 3, configs: { 'retention.ms': '-1' } }]);
 * ```
 */
export class Admin {
  readonly #world: World;
  readonly #cluster: Cluster;
  readonly #groups: GroupAccess;

  constructor(world: World, cluster: Cluster) {
    this.#world = world;
    this.#cluster = cluster;
    this.#groups = { cluster, coordinators: new Coordinators(cluster) };
  }

  createTopics(
    newTopics: readonly topics.NewTopic[],
    options: topics.ChangeOptions = {},
  ): Promise<readonly topics.CreatedTopic[]> {
    return changes.createTopics(this.#cluster, newTopics, options);
  }

  /** By name or id. */
  deleteTopics(names: readonly topics.TopicReference[], options: AskOptions = {}): Promise<void> {
    return changes.deleteTopics(this.#cluster, names, options);
  }

  /** `count` is the new total number of partitions. */
  createPartitions(
    grown: Parameters<typeof changes.createPartitions>[1],
    options: topics.ChangeOptions = {},
  ): Promise<void> {
    return changes.createPartitions(this.#cluster, grown, options);
  }

  listTopics(options: AskOptions = {}): Promise<readonly topics.TopicListing[]> {
    return topics.listTopics(this.#cluster, options);
  }

  /** By name or id; all topics by default. */
  describeTopics(
    names?: readonly topics.TopicReference[],
    options: topics.DescribeTopicsOptions = {},
  ): Promise<readonly topics.TopicDescription[]> {
    return topics.describeTopics(this.#cluster, names, options);
  }

  /** Like `describeTopics`, with the replicas that are eligible to lead when none is in sync. */
  describeTopicDetails(
    names: readonly string[],
    options: AskOptions = {},
  ): Promise<readonly TopicDetails[]> {
    return describeTopicPartitions(this.#cluster, names, options);
  }

  /** Deletes the records below an offset in each partition. */
  deleteRecords(
    partitions: readonly topics.RecordsToDelete[],
    options: AskOptions = {},
  ): Promise<readonly (TopicPartition & { readonly lowWatermark: number })[]> {
    return topics.deleteRecords(this.#cluster, partitions, options);
  }

  describeConfigs(
    resources: readonly configs.ConfigResource[],
    options: configs.DescribeConfigsOptions = {},
  ): Promise<readonly configs.ResourceConfigs[]> {
    return configs.describeConfigs(this.#cluster, resources, options);
  }

  alterConfigs(
    resources: Parameters<typeof configs.alterConfigs>[1],
    options: topics.ChangeOptions = {},
  ): Promise<void> {
    return configs.alterConfigs(this.#cluster, resources, options);
  }

  /** Sets these configs of each resource, and resets all its others to their defaults. */
  replaceConfigs(
    resources: Parameters<typeof configs.replaceConfigs>[1],
    options: topics.ChangeOptions = {},
  ): Promise<void> {
    return configs.replaceConfigs(this.#cluster, resources, options);
  }

  listConfigResources(
    types: readonly configs.ResourceTypeName[] = [],
    options: AskOptions = {},
  ): Promise<readonly configs.ConfigResource[]> {
    return configs.listConfigResources(this.#cluster, types, options);
  }

  /** The offsets for a timestamp or a `SpecialTime`, such as the earliest or latest. */
  listOffsets(
    questions: readonly OffsetQuestion[],
    options: FindOptions & { isolation?: 'read_uncommitted' | 'read_committed' } = {},
  ): Promise<readonly FoundOffset[]> {
    const level = options.isolation === 'read_committed' ? 1 : 0;
    return findOffsets(this.#cluster, questions, level, options);
  }

  listGroups(options: groups.ListGroupsOptions = {}): Promise<readonly groups.GroupListing[]> {
    return groups.listGroups(this.#cluster, options);
  }

  /** Groups of any type, or only of the given `types`. */
  describeGroups(
    groupIds: readonly string[],
    options: descriptions.DescribeGroupsOptions = {},
  ): Promise<readonly descriptions.GroupDescription[]> {
    return descriptions.describeGroups(this.#groups, groupIds, options);
  }

  /**
   * Removes the given members, or all members, from a classic group. A member that is still running
   * joins again.
   */
  async removeGroupMembers(
    groupId: string,
    members?: readonly groups.MemberToRemove[],
    options: AskOptions & { readonly reason?: string } = {},
  ): Promise<void> {
    const all = members ?? (await this.describeGroups([groupId], options))[0]?.members ?? [];
    if (all.length === 0) return;
    await groups.removeMembers(this.#groups, groupId, all, options);
  }

  /** Only groups without members can be deleted. */
  deleteGroups(groupIds: readonly string[], options: AskOptions = {}): Promise<void> {
    return groups.deleteGroups(this.#groups, groupIds, options);
  }

  /** Committed offsets; of all partitions by default. */
  listGroupOffsets(
    groupId: string,
    partitions?: readonly TopicPartition[],
    options: committed.FetchCommittedOptions = {},
  ): Promise<readonly committed.CommittedOffset[]> {
    const { cluster, coordinators } = this.#groups;
    return committed.fetchCommitted(cluster, coordinators, groupId, partitions, options);
  }

  /** Commits offsets for a group that has no members. */
  alterGroupOffsets(
    groupId: string,
    offsets: readonly committed.OffsetToCommit[],
    options: AskOptions = {},
  ): Promise<void> {
    const { cluster, coordinators } = this.#groups;
    const nobody = (): committed.CommitIdentity => committed.NO_MEMBER;
    return committed.commitOffsets(cluster, coordinators, groupId, offsets, nobody, options);
  }

  deleteGroupOffsets(
    groupId: string,
    partitions: readonly TopicPartition[],
    options: AskOptions = {},
  ): Promise<void> {
    return groups.deleteGroupOffsets(this.#groups, groupId, partitions, options);
  }

  /** The offsets at which share groups start reading; of all partitions by default. */
  listShareGroupOffsets(
    groupId: string,
    partitions?: readonly TopicPartition[],
    options: shares.ListShareGroupOffsetsOptions = {},
  ): Promise<readonly shares.ShareGroupOffset[]> {
    return shares.listShareGroupOffsets(this.#groups, groupId, partitions, options);
  }

  /** The group must have no members. */
  alterShareGroupOffsets(
    groupId: string,
    offsets: Parameters<typeof shares.alterShareGroupOffsets>[2],
    options: AskOptions = {},
  ): Promise<void> {
    return shares.alterShareGroupOffsets(this.#groups, groupId, offsets, options);
  }

  /** The group starts anew with these topics. It must have no members. */
  deleteShareGroupOffsets(
    groupId: string,
    topicNames: readonly string[],
    options: AskOptions = {},
  ): Promise<void> {
    return shares.deleteShareGroupOffsets(this.#groups, groupId, topicNames, options);
  }

  describeCluster(
    options: ofCluster.DescribeClusterOptions = {},
  ): Promise<ofCluster.ClusterDescription> {
    return ofCluster.describeCluster(this.#cluster, options);
  }

  /** Of all brokers by default. */
  describeLogDirectories(
    brokers?: readonly number[],
    options: ofCluster.DescribeLogDirectoriesOptions = {},
  ): Promise<readonly ofCluster.LogDirectory[]> {
    return ofCluster.describeLogDirectories(this.#cluster, brokers, options);
  }

  /**
   * Metrics of a broker's health, and the remote sizes of `partitions`. Only Odradek reports them. With its
   * description, a broker may be fenced, and is asked only once.
   */
  describeGauges(
    broker: number | ofCluster.BrokerDescription,
    options: ofCluster.DescribeLogDirectoriesOptions = {},
  ): ReturnType<typeof ofCluster.describeGauges> {
    return ofCluster.describeGauges(this.#cluster, broker, options);
  }

  /** About a megabyte of committed batches as one replica stores them. It is not retried. */
  readReplica(position: ReplicaPosition, options: AskOptions = {}): Promise<Buffer> {
    return readReplica(this.#cluster, position, options);
  }

  /**
   * The committed records from an offset on that is below the last stable one, as many as one fetch returns. For
   * reading at many places, where a consumer would fetch ahead in vain.
   */
  readBlock(position: BlockPosition, options: AskOptions = {}): Promise<RecordBlock> {
    return readBlock(this.#cluster, position, options);
  }

  /** The requests for a pair of sites. */
  get site(): SiteRequests {
    return new SiteRequests(this.#cluster);
  }

  /** What a takeover by another site has done to partitions. */
  get terms(): Terms {
    return new Terms(this.#cluster);
  }

  /** The requests for cluster links. */
  get links(): LinkRequests {
    return new LinkRequests(this.#cluster);
  }

  /** What a cluster link reads its source with. */
  get batchSource(): BatchSource {
    return new BatchSource(this.#cluster);
  }

  /** What the gateway writes with under an idempotency key. */
  get repeatable(): RepeatableBatches {
    return new RepeatableBatches(this.#cluster);
  }

  /** The requests of `odradek backup` and `odradek restore`. */
  get backup(): BackupRequests {
    return new BackupRequests(this.#cluster);
  }

  /** The log directory of each replica, and the one it is being moved to. */
  describeReplicaLogDirectories(
    replicas: readonly directories.Replica[],
    options: AskOptions = {},
  ): Promise<readonly directories.ReplicaPlace[]> {
    return directories.describeReplicas(this.#cluster, replicas, options);
  }

  /**
   * Starts moving replicas to other log directories of the same broker; does not wait for the end.
   */
  alterReplicaLogDirectories(
    replicas: readonly directories.ReplicaToMove[],
    options: AskOptions = {},
  ): Promise<void> {
    return directories.moveReplicas(this.#cluster, replicas, options);
  }

  describeProducers(
    partition: TopicPartition,
    options: AskOptions = {},
  ): Promise<readonly ofCluster.ActiveProducer[]> {
    return ofCluster.describeProducers(this.#cluster, partition, options);
  }

  describeQuorum(options: AskOptions = {}): Promise<ofCluster.QuorumDescription> {
    return ofCluster.describeQuorum(this.#cluster, options);
  }

  /**
   * Waits until all running brokers show the changes that the controller has acknowledged, by default for
   * at most 5 seconds. Returns false if they do not, or if the user may not describe the cluster.
   */
  waitForMetadata(options: AskOptions = {}): Promise<boolean> {
    return waitForMetadata(this.#cluster, options);
  }

  /** The API versions and features that a broker supports. */
  describeVersions(broker?: number, options: AskOptions = {}): Promise<ofCluster.BrokerVersions> {
    return ofCluster.describeVersions(this.#cluster, broker, options);
  }

  updateFeatures(
    updates: Parameters<typeof ofCluster.updateFeatures>[1],
    options: AskOptions & { validateOnly?: boolean } = {},
  ): Promise<void> {
    return ofCluster.updateFeatures(this.#cluster, updates, options);
  }

  /** Transactional ids, with the state of their transactions. */
  listTransactions(
    options: ofTransactions.ListTransactionsOptions = {},
  ): Promise<readonly ofTransactions.TransactionListing[]> {
    return ofTransactions.listTransactions(this.#cluster, options);
  }

  /** Returns undefined if the id is unknown. */
  describeTransaction(
    transactionalId: string,
    options: AskOptions = {},
  ): Promise<ofTransactions.TransactionDescription | undefined> {
    return ofTransactions.describeTransaction(this.#cluster, transactionalId, options);
  }

  /** Aborts a hanging transaction in one partition, without asking its coordinator. */
  abortTransaction(
    transaction: ofTransactions.TransactionToAbort,
    options: AskOptions = {},
  ): Promise<void> {
    return ofTransactions.abortTransaction(this.#cluster, transaction, options);
  }

  /** Aborts the open transaction of a transactional id, and fences its producer. */
  fenceProducer(transactionalId: string, options: AskOptions = {}): Promise<void> {
    return ofTransactions.fenceProducer(this.#cluster, transactionalId, options);
  }

  /** Starts moving partitions to other brokers; does not wait for the end. */
  alterReassignments(
    reassignments: readonly moves.Reassignment[],
    options: moves.ReassignOptions = {},
  ): Promise<void> {
    return moves.alterReassignments(this.#cluster, reassignments, options);
  }

  /** Reassignments in progress; of all partitions by default. */
  listReassignments(
    options: AskOptions & { readonly partitions?: readonly TopicPartition[] } = {},
  ): Promise<readonly moves.OngoingReassignment[]> {
    return moves.listReassignments(this.#cluster, options.partitions, options);
  }

  /** Elects leaders; for all partitions by default. */
  electLeaders(
    election: moves.Election,
    partitions?: readonly TopicPartition[],
    options: AskOptions = {},
  ): Promise<void> {
    return moves.electLeaders(this.#cluster, election, partitions, options);
  }

  /** Like `electLeaders`, but returns the outcome for each partition instead of throwing. */
  electLeadersSettled(
    election: moves.Election,
    partitions?: readonly TopicPartition[],
    options: AskOptions = {},
  ): Promise<readonly moves.ElectionOutcome[]> {
    return moves.electLeadersSettled(this.#cluster, election, partitions, options);
  }

  /** Removes a broker that will not come back from the cluster's metadata. */
  unregisterBroker(brokerId: number, options: AskOptions = {}): Promise<void> {
    return ofCluster.unregisterBroker(this.#cluster, brokerId, options);
  }

  /** Removes a controller that has left the quorum and stopped from the cluster's metadata. */
  unregisterController(controllerId: number, options: AskOptions = {}): Promise<void> {
    return ofCluster.unregisterController(this.#cluster, controllerId, options);
  }

  /** Adds a controller that already follows the quorum to its voters. */
  addVoter(voter: voters.NewVoter, options: AskOptions = {}): Promise<void> {
    return voters.addVoter(this.#cluster, voter, options);
  }

  removeVoter(voter: voters.VoterKey, options: AskOptions = {}): Promise<void> {
    return voters.removeVoter(this.#cluster, voter, options);
  }

  /** Does nothing: the connections belong to the client, which closes them. */
  async close(): Promise<void> {}

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** All entries by default. */
  describeAcls(
    filter: acls.AclFilter = {},
    options: AskOptions = {},
  ): Promise<readonly acls.AclEntry[]> {
    return acls.describeAcls(this.#cluster, filter, options);
  }

  /** An entry that exists already is not an error. */
  createAcls(entries: readonly acls.AclEntry[], options: AskOptions = {}): Promise<void> {
    return acls.createAcls(this.#cluster, entries, options);
  }

  /** Deletes the entries that match any of the filters, and returns them. */
  deleteAcls(
    filters: readonly acls.AclFilter[],
    options: AskOptions = {},
  ): Promise<readonly acls.AclEntry[]> {
    return acls.deleteAcls(this.#cluster, filters, options);
  }

  /** Quotas of entities that have exactly these parts. */
  describeClientQuotas(
    filters: readonly quotas.QuotaFilter[],
    options: AskOptions = {},
  ): Promise<readonly quotas.ClientQuota[]> {
    return quotas.describeClientQuotas(this.#cluster, filters, options);
  }

  alterClientQuotas(
    changes: readonly quotas.QuotaChange[],
    options: AskOptions = {},
  ): Promise<void> {
    return quotas.alterClientQuotas(this.#cluster, changes, options);
  }

  /** All users with SCRAM credentials by default. */
  describeScramUsers(
    names?: readonly string[],
    options: AskOptions = {},
  ): Promise<readonly users.ScramUser[]> {
    return users.describeScramUsers(this.#cluster, names, options);
  }

  /** Sets or deletes SCRAM credentials. */
  alterScramUsers(changes: readonly users.ScramChange[], options: AskOptions = {}): Promise<void> {
    return users.alterScramUsers(this.#world, this.#cluster, changes, options);
  }

  createDelegationToken(
    token: tokens.NewDelegationToken = {},
    options: AskOptions = {},
  ): Promise<tokens.DelegationToken> {
    return tokens.createDelegationToken(this.#cluster, token, options);
  }

  /** Returns the new expiry time. The default period is the longest that the broker allows. */
  renewDelegationToken(hmac: string, periodMs = -1, options: AskOptions = {}): Promise<number> {
    return tokens.renewDelegationToken(this.#cluster, hmac, periodMs, options);
  }

  /** Returns the new expiry time. By default, the token expires immediately. */
  expireDelegationToken(hmac: string, periodMs = -1, options: AskOptions = {}): Promise<number> {
    return tokens.expireDelegationToken(this.#cluster, hmac, periodMs, options);
  }

  /** Of all owners that the caller may see by default. */
  describeDelegationTokens(
    owners?: readonly string[],
    options: AskOptions = {},
  ): Promise<readonly tokens.DelegationToken[]> {
    return tokens.describeDelegationTokens(this.#cluster, owners, options);
  }
}
