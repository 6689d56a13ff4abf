/**
 * Failures of the past, which run with the fixed seeds. They include the plan of faults, because a
 * seed gives another plan whenever a new fault type is added.
 */

import type { FoundCase } from './explore.ts';
import { foundOperations } from './found-operations.ts';
import { sizedDisks } from './sized-disks/trial.ts';
import { groupChurn } from './workloads/group-churn.ts';
import { idempotence } from './workloads/idempotence.ts';
import { clusterLinks } from './workloads/links/cluster-links.ts';
import { metadataChanges } from './workloads/metadata-changes.ts';
import { plainProduce } from './workloads/plain-produce.ts';
import { produceConsumeOrder } from './workloads/produce-consume-order.ts';
import { shareQueue } from './workloads/share-queue.ts';
import { sitePairs } from './workloads/sites/site-pairs.ts';
import { streamsGroups } from './workloads/streams-groups.ts';
import { topicLives } from './workloads/topic-lives.ts';
import { transactions, transactionsSynced } from './workloads/transactions.ts';
import { sqlViews, sqlViewsSick } from './workloads/views/sql-views.ts';

export const foundCases: readonly FoundCase[] = [
  {
    about: 'file names were not synced with flush.messages=1',
    seed: 36,
    workload: plainProduce,
    plan: [{ atMs: 3233, nodeId: 1, fault: { type: 'power off', ms: 9352 } }],
  },
  {
    about: 'a node whose only log directory had failed kept running',
    seed: 14,
    workload: plainProduce,
    plan: [{ atMs: 5247, nodeId: 1, fault: { type: 'disk error', calls: 16 } }],
  },
  {
    about: 'after a clean stop, only one of five batches in flight was known',
    seed: 8,
    workload: idempotence,
    plan: [
      { atMs: 15_483, nodeId: 1, fault: { type: 'cut answers', ms: 7357 } },
      { atMs: 16_379, nodeId: 1, fault: { type: 'restart', ms: 1838 } },
    ],
  },
  {
    about: 'an unhandled rejection when stopping with a full disk',
    seed: 349,
    workload: metadataChanges,
    plan: [
      { atMs: 4726, nodeId: 1, fault: { type: 'full disk', bytes: 8703, ms: 3582 } },
      { atMs: 6793, nodeId: 1, fault: { type: 'restart', ms: 33 } },
    ],
  },
  {
    about: 'unhandled rejections when starting with a full disk',
    seed: 127,
    workload: plainProduce,
    plan: [
      { atMs: 4977, nodeId: 1, fault: { type: 'full disk', bytes: 7811, ms: 10_684 } },
      { atMs: 5606, nodeId: 1, fault: { type: 'kill within', calls: 11, ms: 218 } },
    ],
  },
  {
    about: 'rolling a segment during writes left a gap in the offsets',
    seed: 1694,
    workload: idempotence,
    plan: [
      { atMs: 9753, nodeId: 1, fault: { type: 'slow disk', ms: 483 } },
      { atMs: 9844, nodeId: 1, fault: { type: 'kill within', calls: 21, ms: 62 } },
      { atMs: 10_273, nodeId: 1, fault: { type: 'kill within', calls: 36, ms: 202 } },
    ],
  },
  {
    about: 'closing a consumer during a rebalance threw an error in its reader',
    seed: 847,
    workload: groupChurn,
    plan: [{ atMs: 3560, nodeId: 1, fault: { type: 'isolate', ms: 8632 } }],
  },
  {
    about: 'a request during a stop was an internal error',
    seed: 1697,
    workload: metadataChanges,
    plan: [
      { atMs: 1004, nodeId: 1, fault: { type: 'slow wires', ms: 498 } },
      { atMs: 8097, nodeId: 1, fault: { type: 'slow disk', ms: 8809 } },
      {
        atMs: 11_766,
        nodeId: 1,
        fault: { type: 'kill while stopping', calls: 45, ms: 4696 },
      },
    ],
  },
  {
    about: 'a consumer without membership could commit',
    seed: 790,
    workload: groupChurn,
    plan: [
      { atMs: 2309, nodeId: 1, fault: { type: 'cut answers', ms: 47 } },
      { atMs: 2690, nodeId: 1, fault: { type: 'pause client', client: 6, ms: 119 } },
      { atMs: 6575, nodeId: 1, fault: { type: 'kill', ms: 1243 } },
      { atMs: 7786, nodeId: 1, fault: { type: 'cut answers', ms: 7573 } },
    ],
  },
  {
    about: 'a consumer that read an abort marker first skipped later committed records',
    seed: 302,
    workload: transactions,
    plan: [
      { atMs: 4320, nodeId: 1, fault: { type: 'cut requests', ms: 327 } },
      { atMs: 7308, nodeId: 1, fault: { type: 'cut answers', ms: 247 } },
      { atMs: 8121, nodeId: 1, fault: { type: 'pause', ms: 209 } },
    ],
  },
  {
    about: 'a node that started from a snapshot wrote it again with another epoch',
    seed: 127,
    workload: metadataChanges,
    nodeCount: 3,
    faultMs: 6000,
    plan: [],
  },
  {
    about: 'a former leader acknowledged the first batch of a transaction',
    seed: 1049,
    workload: transactionsSynced,
    nodeCount: 3,
    faultMs: 5000,
    plan: [
      { atMs: 1717, nodeId: 3, fault: { type: 'roll', ms: 422 } },
      { atMs: 3266, nodeId: 3, fault: { type: 'isolate', ms: 341 } },
      { atMs: 3520, nodeId: 2, fault: { type: 'isolate', ms: 4032 } },
      { atMs: 3758, nodeId: 1, fault: { type: 'kill while stopping', calls: 45, ms: 38 } },
      { atMs: 4026, nodeId: 3, fault: { type: 'kill within', calls: 44, ms: 245 } },
      { atMs: 4050, nodeId: 2, fault: { type: 'slow wires', ms: 229 } },
    ],
  },
  {
    about: 'a stopping broker handed its partitions to one that had just lost power',
    seed: 10033,
    workload: transactions,
    nodeCount: 2,
    faultMs: 5000,
    plan: [
      { atMs: 1982, nodeId: 2, fault: { type: 'power off spare', ms: 349 } },
      { atMs: 2746, nodeId: 1, fault: { type: 'roll', ms: 331 } },
    ],
  },
  {
    about: 'of two restarted brokers, the one with missing records became leader',
    seed: 10278,
    workload: groupChurn,
    nodeCount: 2,
    faultMs: 5000,
    plan: [
      { atMs: 1200, nodeId: 1, fault: { type: 'power off spare', ms: 6364 } },
      { atMs: 4043, nodeId: 2, fault: { type: 'restart', ms: 498 } },
    ],
  },
  {
    about: 'a write of an old share partition overwrote that of its successor',
    seed: 14559,
    workload: shareQueue,
    nodeCount: 4,
    faultMs: 5000,
    plan: [
      { atMs: 2186, nodeId: 3, fault: { type: 'cut answers', ms: 5246 } },
      { atMs: 2974, nodeId: 2, fault: { type: 'power off spare', ms: 180 } },
    ],
  },
  {
    about: 'a stopping broker handed its partitions to two that had lost power',
    seed: 20431,
    workload: produceConsumeOrder,
    nodeCount: 5,
    faultMs: 5000,
    plan: [
      { atMs: 2776, nodeId: 4, fault: { type: 'power off spare', ms: 10_601 } },
      { atMs: 2943, nodeId: 5, fault: { type: 'power off within', calls: 12, ms: 2731 } },
      { atMs: 3857, nodeId: 3, fault: { type: 'restart', ms: 43 } },
    ],
  },
  {
    about: 'the same, after one of the two was back and a controller was elected',
    seed: 15954,
    workload: shareQueue,
    nodeCount: 3,
    faultMs: 5000,
    plan: [
      { atMs: 1764, nodeId: 1, fault: { type: 'reset' } },
      { atMs: 2419, nodeId: 3, fault: { type: 'power off spare', ms: 10_266 } },
      { atMs: 2553, nodeId: 1, fault: { type: 'power off spare', ms: 5053 } },
      { atMs: 2772, nodeId: 2, fault: { type: 'restart', ms: 477 } },
    ],
  },
  {
    about: 'a member relied on the answer of a replaced coordinator',
    seed: 15791,
    workload: streamsGroups,
    nodeCount: 3,
    faultMs: 5000,
    plan: [{ atMs: 1913, nodeId: 3, fault: { type: 'cut answers', ms: 6809 } }],
  },
  {
    about: 'a new controller fenced a broker with all records, and kept two that had lost some',
    seed: 4,
    workload: produceConsumeOrder,
    nodeCount: 3,
    faultMs: 14_000,
    plan: [
      { atMs: 2000, nodeId: 1, fault: { type: 'power off spare', ms: 3000 } },
      { atMs: 2010, nodeId: 3, fault: { type: 'power off spare', ms: 3010 } },
      { atMs: 2050, nodeId: 2, fault: { type: 'restart', ms: 9000 } },
    ],
  },
  {
    about: 'a streams member stopped when its topic was created again with fewer partitions',
    seed: 23,
    workload: topicLives,
    faultMs: 5000,
    plan: [],
  },
  {
    about: 'records that DeleteRecords had removed were back after a crash',
    seed: 20245,
    workload: topicLives,
    faultMs: 3000,
    plan: [
      { atMs: 1339, nodeId: 1, fault: { type: 'wrong clock', ms: -4720 } },
      { atMs: 2123, nodeId: 1, fault: { type: 'kill while starting', calls: 26, ms: 7 } },
    ],
  },
  {
    about: 'a partition never got a leader again if min.insync.replicas changed while it had none',
    seed: 6356,
    workload: topicLives,
    nodeCount: 2,
    faultMs: 3000,
    plan: [
      { atMs: 1134, nodeId: 1, fault: { type: 'kill while stopping', calls: 24, ms: 163 } },
      { atMs: 1178, nodeId: 2, fault: { type: 'kill', ms: 289 } },
      { atMs: 1336, nodeId: 1, fault: { type: 'kill while stopping', calls: 42, ms: 3419 } },
    ],
  },
  {
    about: 'a node with a full disk that failed while it stopped counted as an error',
    seed: 28611,
    workload: plainProduce,
    faultMs: 3000,
    plan: [
      { atMs: 1130, nodeId: 1, fault: { type: 'full disk', bytes: 5585, ms: 9331 } },
      { atMs: 1163, nodeId: 1, fault: { type: 'full disk', bytes: 7782, ms: 206 } },
      { atMs: 1554, nodeId: 1, fault: { type: 'kill while stopping', calls: 13, ms: 285 } },
      { atMs: 1690, nodeId: 1, fault: { type: 'kill while stopping', calls: 27, ms: 60 } },
      { atMs: 2027, nodeId: 1, fault: { type: 'cut requests', ms: 8745 } },
      { atMs: 2300, nodeId: 1, fault: { type: 'kill', ms: 448 } },
      { atMs: 2526, nodeId: 1, fault: { type: 'kill while stopping', calls: 53, ms: 259 } },
      { atMs: 2670, nodeId: 1, fault: { type: 'power off while starting', calls: 39, ms: 55 } },
    ],
  },
  {
    about: 'records were lost with the power while the other complete replica was shutting down',
    seed: 52227,
    workload: groupChurn,
    nodeCount: 3,
    faultMs: 3000,
    plan: [
      { atMs: 1174, nodeId: 3, fault: { type: 'isolate controller', ms: 140 } },
      { atMs: 1245, nodeId: 2, fault: { type: 'kill controller', ms: 472 } },
      { atMs: 1261, nodeId: 1, fault: { type: 'roll', ms: 156 } },
      { atMs: 1286, nodeId: 1, fault: { type: 'kill while starting', calls: 162, ms: 327 } },
      { atMs: 2135, nodeId: 2, fault: { type: 'pause', ms: 425 } },
      { atMs: 2505, nodeId: 3, fault: { type: 'power off spare', ms: 135 } },
      { atMs: 2620, nodeId: 1, fault: { type: 'kill while stopping', calls: 24, ms: 347 } },
    ],
  },
  {
    about: 'a sync that had waited for a lost source set offsets after the failover',
    seed: 360,
    workload: clusterLinks,
    nodeCount: 3,
  },
  {
    about: 'a link was promoted after a sync that had left out the offsets of its groups',
    seed: 722,
    workload: clusterLinks,
    faultMs: 5000,
  },
  {
    about: 'a view failed for a deleted topic, because a hanging broker had old metadata',
    seed: 36,
    workload: sqlViewsSick,
    nodeCount: 3,
  },
  {
    about: 'a worker that had missed the drop of a view created its topic again',
    seed: 2007,
    workload: sqlViews,
    controllerCount: 3,
  },
  {
    about: 'a Streams application stopped after a failover that had lost its internal topics',
    seed: 2004,
    workload: sitePairs,
    nodeCount: 3,
    controllerCount: 1,
    faultMs: 10_000,
  },
  {
    about: 'a failover did not wait for the lease, because a slow broker still described a standby',
    seed: 2036,
    workload: sitePairs,
    nodeCount: 3,
    faultMs: 10_000,
  },
  {
    about: 'a follower that was killed with a full disk kept records that its leader had deleted',
    seed: 2127,
    workload: sizedDisks,
  },
  {
    about:
      'a Streams application stopped when it wrote to a repartition topic that a failover had lost',
    seed: 2417,
    workload: sitePairs,
    nodeCount: 3,
    faultMs: 10_000,
  },
  {
    about:
      'a failover emptied a compacted partition whose leader had been copied again as a follower',
    seed: 2743,
    workload: sitePairs,
    nodeCount: 3,
    faultMs: 10_000,
  },
  {
    about:
      'a former coordinator replaced the recovery point by an earlier one, whose records were deleted',
    seed: 3280,
    workload: sitePairs,
    nodeCount: 3,
    faultMs: 10_000,
  },
  ...foundOperations,
];
