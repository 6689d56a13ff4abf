/**
 * Sends raft's requests to other nodes as Kafka's, and reads the answers. Records and pieces of
 * snapshots are kept apart, since raft needs only their size.
 *
 * An error is an answer, too.
 * Spec: KIP-595, KIP-630, KIP-853, KIP-996.
 */
import { type Call, narrowed } from '@odradek/client/connection';
import type { Answer, FailedAnswer, Request } from '@odradek/raft';
import { NO_DIRECTORY } from '@odradek/raft';
import { type Decoded, METADATA_TOPIC_UUID, type MessageDefinition } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import type { PeerBody, PeerChannel } from '../../peers/peer-channel.ts';
import { errorNamed } from './error-codes.ts';
import { leaderHint, METADATA_TOPIC } from './metadata-partition.ts';

/** From version 12 on, a fetch has the epoch of the last record. */
const fetch = narrowed(wire.fetch, { lowest: 12 });
const apiVersions = narrowed(wire.apiVersions, { lowest: 3 });

const noBytes: Buffer = Buffer.alloc(0);
const KRAFT_VERSION = 'kraft.version';

export interface Received {
  readonly answer: Answer;
  /** Records or a piece of a snapshot. */
  readonly bytes: Buffer;
  /** Why there was no response. */
  readonly reason?: string;
}

interface Outgoing<Of extends Request = Request> {
  readonly channel: PeerChannel;
  readonly request: Of;
  readonly timeoutMs: number;
  readonly done: (received: Received) => void;
}

type OutgoingOf<Type extends Request['type']> = Outgoing<Extract<Request, { readonly type: Type }>>;

/** The other node does not support the request. */
class TooOld extends Error {}

export class RaftSender {
  readonly #clusterId: string;
  readonly #listenerName: string;

  constructor(options: { readonly clusterId: string; readonly listenerName: string }) {
    this.#clusterId = options.clusterId;
    this.#listenerName = options.listenerName;
  }

  /** `done` is called once, later. */
  send({ request, ...rest }: Outgoing): void {
    switch (request.type) {
      case 'vote':
        return this.#vote({ ...rest, request });
      case 'begin-quorum-epoch':
        return this.#beginEpoch({ ...rest, request });
      case 'end-quorum-epoch':
        return this.#endEpoch({ ...rest, request });
      case 'fetch':
        return this.#fetch({ ...rest, request });
      case 'fetch-snapshot':
        return this.#fetchSnapshot({ ...rest, request });
      case 'add-voter':
        return this.#addVoter({ ...rest, request });
      case 'remove-voter':
        return this.#removeVoter({ ...rest, request });
      case 'update-voter':
        return this.#updateVoter({ ...rest, request });
      case 'kraft-versions':
        return this.#kraftVersions({ ...rest, request });
      case 'upgrade-kraft-version':
        // Asked of the node itself only.
        throw new Error('no node asks another one to upgrade its kraft.version');
      default:
        request satisfies never;
    }
  }

  #vote(outgoing: OutgoingOf<'vote'>): void {
    const { request } = outgoing;
    const body: PeerBody<typeof wire.vote.request> = (version) => {
      if (request.preVote && version < 2) throw new TooOld();
      const partition = {
        partitionIndex: 0,
        replicaEpoch: request.epoch,
        replicaId: request.candidate.id,
        replicaDirectoryId: request.candidate.directoryId,
        voterDirectoryId: request.voter?.directoryId ?? NO_DIRECTORY,
        lastOffsetEpoch: request.lastEpoch,
        lastOffset: request.endOffset,
        preVote: request.preVote,
      };
      return {
        clusterId: this.#clusterId,
        voterId: request.voter?.id ?? -1,
        topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }],
      };
    };
    this.#ask(outgoing, wire.vote, body, (response) => {
      const partition = response.topics[0]?.partitions[0];
      if (partition === undefined) return failed(response.errorCode);
      const { voteGranted } = partition;
      const error = errorNamed(partition.errorCode);
      return { type: 'vote', error, voteGranted, ...this.#hint(partition, response) };
    });
  }

  #beginEpoch(outgoing: OutgoingOf<'begin-quorum-epoch'>): void {
    const { voter, leaderId, epoch, leaderEndpoints } = outgoing.request;
    const partition = {
      partitionIndex: 0,
      voterDirectoryId: voter?.directoryId ?? NO_DIRECTORY,
      leaderId,
      leaderEpoch: epoch,
    };
    const body = {
      clusterId: this.#clusterId,
      voterId: voter?.id ?? -1,
      topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }],
      leaderEndpoints,
    };
    this.#ask(outgoing, wire.beginQuorumEpoch, body, (response) => {
      const partition = response.topics[0]?.partitions[0];
      if (partition === undefined) return failed(response.errorCode);
      const error = errorNamed(partition.errorCode);
      return { type: 'begin-quorum-epoch', error, ...this.#hint(partition, response) };
    });
  }

  #endEpoch(outgoing: OutgoingOf<'end-quorum-epoch'>): void {
    const { leaderId, epoch, preferredSuccessors, leaderEndpoints } = outgoing.request;
    const partition = {
      partitionIndex: 0,
      leaderId,
      leaderEpoch: epoch,
      preferredSuccessors: preferredSuccessors.map(({ id }) => id),
      preferredCandidates: preferredSuccessors.map(({ id, directoryId }) => ({
        candidateId: id,
        candidateDirectoryId: directoryId,
      })),
    };
    const body = {
      clusterId: this.#clusterId,
      topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }],
      leaderEndpoints,
    };
    this.#ask(outgoing, wire.endQuorumEpoch, body, (response) => {
      const partition = response.topics[0]?.partitions[0];
      if (partition === undefined) return failed(response.errorCode);
      const error = errorNamed(partition.errorCode);
      return { type: 'end-quorum-epoch', error, ...this.#hint(partition, response) };
    });
  }

  #fetch(outgoing: OutgoingOf<'fetch'>): void {
    const { request } = outgoing;
    const body: PeerBody<typeof wire.fetch.request> = (version) => ({
      clusterId: this.#clusterId,
      ...(version >= 15
        ? { replicaState: { replicaId: request.replica.id, replicaEpoch: -1 } }
        : { replicaId: request.replica.id }),
      maxWaitMs: request.waitMsMax,
      minBytes: 0,
      maxBytes: request.bytesMax,
      topics: [
        {
          topic: METADATA_TOPIC,
          topicId: METADATA_TOPIC_UUID,
          partitions: [
            {
              partition: 0,
              currentLeaderEpoch: request.currentLeaderEpoch,
              fetchOffset: request.fetchOffset,
              lastFetchedEpoch: request.lastFetchedEpoch,
              partitionMaxBytes: request.bytesMax,
              replicaDirectoryId: request.replica.directoryId,
              highWatermark: request.highWatermark,
            },
          ],
        },
      ],
    });
    this.#askForBytes(outgoing, fetch, body, (response) => {
      const partition = response.responses[0]?.partitions[0];
      if (partition === undefined) return { answer: failed(response.errorCode), bytes: noBytes };
      const { divergingEpoch, snapshotId } = partition;
      const bytes = partition.records ?? noBytes;
      return {
        answer: {
          type: 'fetch',
          error: errorNamed(partition.errorCode),
          ...this.#hint(partition.currentLeader, response),
          highWatermark: partition.highWatermark,
          logStartOffset: partition.logStartOffset,
          divergingEpoch: position(divergingEpoch),
          snapshotId: position(snapshotId),
          records: { fetchOffset: request.fetchOffset, bytes: bytes.length },
        },
        bytes,
      };
    });
  }

  #fetchSnapshot(outgoing: OutgoingOf<'fetch-snapshot'>): void {
    const { request } = outgoing;
    const partition = {
      partition: 0,
      currentLeaderEpoch: request.currentLeaderEpoch,
      snapshotId: { endOffset: request.snapshotId.offset, epoch: request.snapshotId.epoch },
      position: request.position,
      replicaDirectoryId: request.replica.directoryId,
    };
    const body = {
      clusterId: this.#clusterId,
      replicaId: request.replica.id,
      maxBytes: request.bytesMax,
      topics: [{ name: METADATA_TOPIC, partitions: [partition] }],
    };
    this.#askForBytes(outgoing, wire.fetchSnapshot, body, (response) => {
      const partition = response.topics[0]?.partitions[0];
      if (partition === undefined) return { answer: failed(response.errorCode), bytes: noBytes };
      const bytes = partition.unalignedRecords;
      return {
        answer: {
          type: 'fetch-snapshot',
          error: errorNamed(partition.errorCode),
          ...this.#hint(partition.currentLeader, response),
          snapshotId: position(partition.snapshotId),
          size: partition.size,
          position: partition.position,
          bytes: bytes.length,
        },
        bytes,
      };
    });
  }

  #addVoter(outgoing: OutgoingOf<'add-voter'>): void {
    const { voter, endpoints, ackWhenCommitted, timeoutMs } = outgoing.request;
    const body: PeerBody<typeof wire.addRaftVoter.request> = (version) => ({
      clusterId: this.#clusterId,
      timeoutMs,
      voterId: voter.id,
      voterDirectoryId: voter.directoryId,
      listeners: endpoints,
      ...(version >= 1 ? { ackWhenCommitted } : {}),
    });
    this.#ask(outgoing, wire.addRaftVoter, body, (response) => ({
      type: 'add-voter',
      error: errorNamed(response.errorCode),
      message: response.errorMessage ?? undefined,
    }));
  }

  #removeVoter(outgoing: OutgoingOf<'remove-voter'>): void {
    const { voter } = outgoing.request;
    const body = {
      clusterId: this.#clusterId,
      voterId: voter.id,
      voterDirectoryId: voter.directoryId,
    };
    this.#ask(outgoing, wire.removeRaftVoter, body, (response) => ({
      type: 'remove-voter',
      error: errorNamed(response.errorCode),
      message: response.errorMessage ?? undefined,
    }));
  }

  #updateVoter(outgoing: OutgoingOf<'update-voter'>): void {
    const { currentLeaderEpoch, voter, endpoints, kraftVersions } = outgoing.request;
    const body = {
      clusterId: this.#clusterId,
      currentLeaderEpoch,
      voterId: voter.id,
      voterDirectoryId: voter.directoryId,
      listeners: endpoints,
      kRaftVersionFeature: {
        minSupportedVersion: kraftVersions.lowest,
        maxSupportedVersion: kraftVersions.highest,
      },
    };
    this.#ask(outgoing, wire.updateRaftVoter, body, (response) => {
      const { leaderId, host, port } = response.currentLeader;
      const endpoint = { nodeId: leaderId, host, port };
      const error = errorNamed(response.errorCode);
      const hint = this.#hint(response.currentLeader, { nodeEndpoints: [endpoint] });
      return { type: 'update-voter', error, ...hint };
    });
  }

  #kraftVersions(outgoing: OutgoingOf<'kraft-versions'>): void {
    const body = { clientSoftwareName: 'odradek', clientSoftwareVersion: 'node' };
    this.#ask(outgoing, apiVersions, body, (response) => {
      const found = response.supportedFeatures.find(({ name }) => name === KRAFT_VERSION);
      const range = { lowest: found?.minVersion ?? 0, highest: found?.maxVersion ?? 0 };
      return {
        type: 'kraft-versions',
        error: errorNamed(response.errorCode),
        kraftVersions: found === undefined ? undefined : range,
      };
    });
  }

  #ask<Sent extends MessageDefinition, Response extends MessageDefinition>(
    outgoing: Outgoing,
    asked: Call<Sent, Response>,
    body: PeerBody<Sent>,
    read: (response: Decoded<Response>) => Answer,
  ): void {
    this.#askForBytes(outgoing, asked, body, (response) => ({
      answer: read(response),
      bytes: noBytes,
    }));
  }

  #askForBytes<Sent extends MessageDefinition, Response extends MessageDefinition>(
    { channel, timeoutMs, done }: Outgoing,
    asked: Call<Sent, Response>,
    body: PeerBody<Sent>,
    read: (response: Decoded<Response>) => Received,
  ): void {
    channel.request(
      asked,
      body,
      { timeoutMs },
      {
        receive: (response) => done(read(response)),
        fail: ({ why, cause, message }) => {
          const isTooOld = why === 'unsupported' || cause instanceof TooOld;
          const error = isTooOld ? 'unsupported-version' : 'broker-not-available';
          done({ answer: { type: 'failed', error }, bytes: noBytes, reason: message });
        },
      },
    );
  }

  #hint(
    leader: { readonly leaderId: number; readonly leaderEpoch: number },
    response: { readonly nodeEndpoints: Parameters<typeof leaderHint>[1] },
  ): ReturnType<typeof leaderHint> {
    return leaderHint(leader, response.nodeEndpoints, this.#listenerName);
  }
}

function failed(code: number): FailedAnswer {
  // A response without a partition should at least have an error.
  const isNone = code === errorCode.NONE;
  return { type: 'failed', error: isNone ? 'unknown-server-error' : errorNamed(code) };
}

function position({ endOffset, epoch }: { readonly endOffset: number; readonly epoch: number }) {
  return epoch < 0 || endOffset < 0 ? undefined : { offset: endOffset, epoch };
}
