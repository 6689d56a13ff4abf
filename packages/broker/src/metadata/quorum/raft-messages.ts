/**
 * The messages between raft on this node and raft on others: requests in both directions, and their
 * answers. Raft only counts records and pieces of snapshots; their bytes are kept here until it has
 * dealt with the answer that they came with.
 */
import type { Answer, RaftOptions, Request, Respond, Send } from '@odradek/raft';
import type { PeerChannel } from '../../peers/peer-channel.ts';
import type { Peers } from '../../peers/peers.ts';
import { RaftSender, type Received } from './sender.ts';

interface RaftMessagesParts {
  readonly counts: { requests: number; responses: number };
  readonly peers: Peers;
  /** Another node has answered. */
  readonly answered: (to: Send['to'], requestId: number, answer: Answer, reason?: string) => void;
  /** The connection to another node has ended. */
  readonly disconnected: (nodeId: number) => void;
  /** The bytes that go with an answer of this node. */
  readonly bytesFor: (answer: Answer) => Buffer;
}

const nothing: Buffer = Buffer.alloc(0);

/** The answer to requests that are open when this node stops. */
const stopped: Received = {
  answer: { type: 'failed', error: 'broker-not-available' },
  bytes: nothing,
};

export class RaftMessages {
  readonly #parts: RaftMessagesParts;
  readonly #sender: RaftSender;
  /** Requests of other nodes that have no answer yet, by token. */
  readonly #open = new Map<number, (answer: Received) => void>();
  /** By the id of the request that they are an answer to. */
  readonly #bytes = new Map<number, Buffer>();
  #tokens = 0;

  constructor(options: RaftOptions, parts: RaftMessagesParts) {
    this.#sender = new RaftSender(options);
    this.#parts = parts;
  }

  send({ requestId, to, request, timeoutMs }: Send): void {
    const channel = this.#channelFor(to, request);
    const { answered, disconnected, counts } = this.#parts;
    counts.requests++;
    channel.onClosed = () => {
      if (to.id >= 0) disconnected(to.id);
    };
    const done = ({ answer, bytes, reason }: Received): void => {
      if (answer.type !== 'failed') counts.responses++;
      if (bytes.length > 0) this.#bytes.set(requestId, bytes);
      answered(to, requestId, answer, reason);
    };
    this.#sender.send({ channel, request, timeoutMs, done });
  }

  /** What came with the answer to this request. */
  bytesOf(requestId: number): Buffer {
    return this.#bytes.get(requestId) ?? nothing;
  }

  /** Raft has dealt with the answer. */
  forgetBytes(requestId: number): void {
    this.#bytes.delete(requestId);
  }

  /** A request of another node: `settle` gets the answer for the token. */
  receive(settle: (answer: Received) => void): number {
    this.#tokens += 1;
    this.#open.set(this.#tokens, settle);
    return this.#tokens;
  }

  respond({ token, answer }: Respond): void {
    const settle = this.#open.get(token);
    this.#open.delete(token);
    settle?.({ answer, bytes: this.#parts.bytesFor(answer) });
  }

  close(): void {
    for (const settle of this.#open.values()) settle(stopped);
    this.#open.clear();
  }

  /** A leader may keep a fetch waiting: other requests do not wait behind it. */
  #channelFor({ host, port }: Send['to'], { type }: Request): PeerChannel {
    return this.#parts.peers.controller({ host, port }, type === 'fetch' ? 'raft-fetch' : 'raft');
  }
}
