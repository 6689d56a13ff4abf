/**
 * Permissions: an operation on a kind of resource, as in the table of operations and resources in
 * Kafka's documentation.
 */
export type Operation =
  | 'Read'
  | 'Write'
  | 'Create'
  | 'Delete'
  | 'Alter'
  | 'Describe'
  | 'ClusterAction'
  | 'DescribeConfigs'
  | 'AlterConfigs'
  | 'IdempotentWrite'
  | 'CreateTokens'
  | 'DescribeTokens'
  | 'TwoPhaseCommit';

export type ResourceType =
  'Topic' | 'Group' | 'Cluster' | 'TransactionalId' | 'DelegationToken' | 'User';

/** Such as `Read Group`. */
export type Permission = `${Operation} ${ResourceType}`;
