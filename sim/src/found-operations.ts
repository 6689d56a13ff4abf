/** The cases of `found.ts` in which an operator replaces disks or nodes. */
import type { FoundCase } from './explore.ts';
import { compactedOperations, operations, twoDiskOperations } from './operations/trial.ts';

export const foundOperations: readonly FoundCase[] = [
  {
    about: 'a node with an empty disk became leader, and intact replicas truncated their logs',
    seed: 2,
    workload: operations,
    nodeCount: 3,
    plan: [
      {
        atMs: 1025,
        nodeId: 5,
        fault: {
          type: 'outage with empty disk',
          stop: 'power',
          ms: 843,
          restarts: 2,
          pick: 123178,
        },
      },
      {
        atMs: 2076,
        nodeId: 2,
        fault: { type: 'outage with empty disk', stop: 'clean', ms: 485, restarts: 0, pick: 68558 },
      },
    ],
  },
  {
    about: 'replicas on a new disk were in sync but offline',
    seed: 2,
    workload: operations,
    nodeCount: 3,
    plan: [
      {
        atMs: 2076,
        nodeId: 2,
        fault: { type: 'empty disk', stop: 'clean', ms: 485, restarts: 0, pick: 68558 },
      },
    ],
  },
  {
    about: 'after a restore, followers fetched and truncated the same records forever',
    seed: 23,
    workload: operations,
    nodeCount: 3,
    plan: [
      {
        atMs: 361,
        nodeId: 3,
        fault: { type: 'restore', stop: 'clean', ms: 409, restarts: 0, pick: 553398 },
      },
      {
        atMs: 1060,
        nodeId: 5,
        fault: { type: 'restore', stop: 'clean', ms: 887, restarts: 0, pick: 732692 },
      },
    ],
  },
  {
    about: 'the registration of a killed process replaced that of the next one',
    seed: 3674,
    workload: operations,
    nodeCount: 3,
    plan: [
      { atMs: 282, nodeId: 4, fault: { type: 'power off', ms: 6049 } },
      {
        atMs: 718,
        nodeId: 4,
        fault: { type: 'outage with empty disk', stop: 'kill', ms: 379, restarts: 0, pick: 771373 },
      },
      { atMs: 812, nodeId: 1, fault: { type: 'reset' } },
      {
        atMs: 817,
        nodeId: 3,
        fault: { type: 'grow', stop: 'clean', ms: 6232, restarts: 1, pick: 835118 },
      },
      {
        atMs: 2809,
        nodeId: 4,
        fault: { type: 'move replicas', stop: 'mixed', ms: 701, restarts: 2, pick: 27706 },
      },
      { atMs: 5036, nodeId: 2, fault: { type: 'slow wires', ms: 10474 } },
    ],
  },
  {
    about: 'a broker stayed fenced after a late registration of its last process',
    seed: 3834,
    workload: operations,
    nodeCount: 7,
    plan: [
      {
        atMs: 193,
        nodeId: 5,
        fault: { type: 'lose segment', stop: 'kill', ms: 2496, restarts: 2, pick: 432088 },
      },
      { atMs: 1375, nodeId: 7, fault: { type: 'kill controller', ms: 379 } },
      {
        atMs: 1532,
        nodeId: 8,
        fault: { type: 'flip metadata bit', stop: 'power', ms: 491, restarts: 0, pick: 612511 },
      },
      {
        atMs: 2009,
        nodeId: 6,
        fault: { type: 'lose segment', stop: 'clean', ms: 63, restarts: 2, pick: 824907 },
      },
    ],
  },
  {
    about: 'after a restore, a broker kept to a former leader of an epoch that was used again',
    seed: 100207,
    workload: operations,
    nodeCount: 3,
    controllerCount: 3,
    plan: [
      {
        atMs: 2270,
        nodeId: 6,
        fault: { type: 'grow', stop: 'power', ms: 638, restarts: 0, pick: 428537 },
      },
      {
        atMs: 2757,
        nodeId: 3,
        fault: { type: 'restore', stop: 'kill', ms: 6472, restarts: 0, pick: 34858 },
      },
      { atMs: 5702, nodeId: 1, fault: { type: 'power off while starting', calls: 8, ms: 11516 } },
    ],
  },
  {
    about: 'a flipped bit in the epoch of a metadata batch kept a broker from following',
    seed: 102077,
    workload: operations,
    nodeCount: 1,
    controllerCount: 3,
    plan: [
      {
        atMs: 428,
        nodeId: 5,
        fault: { type: 'empty disk', stop: 'power', ms: 7636, restarts: 0, pick: 525127 },
      },
      {
        atMs: 970,
        nodeId: 1,
        fault: { type: 'flip metadata bit', stop: 'power', ms: 274, restarts: 1, pick: 253278 },
      },
    ],
  },
  {
    about: 'a broker on an old disk committed its log before it was registered',
    seed: 104585,
    workload: operations,
    nodeCount: 3,
    plan: [
      { atMs: 639, nodeId: 1, fault: { type: 'cut link', other: 2, ms: 8269 } },
      {
        atMs: 795,
        nodeId: 5,
        fault: { type: 'shrink', stop: 'kill', ms: 4133, restarts: 0, pick: 510238 },
      },
      {
        atMs: 1880,
        nodeId: 4,
        fault: { type: 'outage with old disk', stop: 'power', ms: 47, restarts: 0, pick: 209680 },
      },
      {
        atMs: 1943,
        nodeId: 1,
        fault: { type: 'outage', stop: 'clean', ms: 6167, restarts: 1, pick: 372950 },
      },
    ],
  },
  {
    about: 'a high watermark from before a restore outweighed records written since',
    seed: 112893,
    workload: operations,
    nodeCount: 3,
    plan: [
      {
        atMs: 145,
        nodeId: 5,
        fault: { type: 'restore', stop: 'kill', ms: 210, restarts: 1, pick: 555443 },
      },
      { atMs: 1895, nodeId: 3, fault: { type: 'kill while stopping', calls: 4, ms: 2929 } },
      { atMs: 2624, nodeId: 5, fault: { type: 'part', other: 1, ms: 466 } },
      {
        atMs: 2713,
        nodeId: 5,
        fault: { type: 'outage', stop: 'power', ms: 610, restarts: 0, pick: 140241 },
      },
    ],
  },
  {
    about: 'replicas kept different records in an epoch that a restored cluster had used again',
    seed: 120455,
    workload: operations,
    nodeCount: 3,
    plan: [
      {
        atMs: 2657,
        nodeId: 4,
        fault: { type: 'restore', stop: 'kill', ms: 3359, restarts: 1, pick: 56118 },
      },
      { atMs: 2724, nodeId: 4, fault: { type: 'isolate controller', ms: 283 } },
      { atMs: 4160, nodeId: 3, fault: { type: 'kill while starting', calls: 193, ms: 4904 } },
    ],
  },
  {
    about: 'a second loss of power mixed truncated bytes with new ones',
    seed: 1797,
    workload: operations,
    nodeCount: 1,
    controllerCount: 3,
    plan: [
      { atMs: 848, nodeId: 4, fault: { type: 'elect' } },
      {
        atMs: 1410,
        nodeId: 3,
        fault: { type: 'outage with old disk', stop: 'power', ms: 36, restarts: 0, pick: 634222 },
      },
      {
        atMs: 1602,
        nodeId: 2,
        fault: { type: 'flip metadata bit', stop: 'clean', ms: 428, restarts: 1, pick: 109782 },
      },
      {
        atMs: 2637,
        nodeId: 5,
        fault: { type: 'outage with old disk', stop: 'mixed', ms: 297, restarts: 1, pick: 181238 },
      },
    ],
  },
  {
    about: 'a segment that was lost soon after a compaction went unnoticed',
    seed: 237,
    workload: compactedOperations,
    nodeCount: 3,
  },
  {
    about: 'after a restore, a broker kept uncommitted metadata of an epoch that was used again',
    seed: 1359,
    workload: twoDiskOperations,
    nodeCount: 3,
    controllerCount: 1,
  },
  {
    about: 'the simulated operator gave up a broker that had stopped after the warning',
    seed: 3424,
    workload: operations,
    nodeCount: 3,
  },
  {
    about: "a loss of power took the end of a compacted log's segment, and left the next one",
    seed: 3402,
    workload: compactedOperations,
    nodeCount: 5,
  },
];
