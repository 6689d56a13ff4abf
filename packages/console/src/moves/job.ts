/**
 * Carries out a plan, ten partitions at a time. It has its own connections with the credentials of
 * the user who began it, so that it goes on, and removes its throttle, after that user has left.
 */

import { Client, ClientError, type NodeClientOptions } from '@odradek/client';
import type { BalanceMove } from '@odradek/machines/balance';
import { keyOf } from '@odradek/monitoring/lag';
import type { OperationEvent } from '@odradek/operations/context';
import { DrainIncomplete, drainBrokers, moveReplicas } from '@odradek/operations/moves';
import { nodeWorld } from '@odradek/world/node';
import type { Goal } from './plans.ts';

interface Order {
  readonly goal: Goal;
  readonly moves: readonly BalanceMove[];
  readonly bytesPerSecond: number | undefined;
}

export interface JobProgress {
  readonly goal: Goal;
  state: 'Running' | 'Done' | 'Stopped' | 'Failed';
  moveCount: number;
  movedCount: number;
  /** Warnings, and the reason of a failure. */
  notes: readonly string[];
}

const NOTES_MAX = 10;

export class Job {
  readonly progress: JobProgress;
  readonly #client: Client;
  readonly #order: Order;
  readonly #stopping = new AbortController();
  readonly #ended: Promise<void>;
  /** Those that are executed now. A drain may plan several times. */
  #moves: readonly BalanceMove[];
  #earlierCount = 0;

  constructor(connection: NodeClientOptions, order: Order) {
    const { goal, moves } = order;
    this.progress = { goal, state: 'Running', moveCount: moves.length, movedCount: 0, notes: [] };
    this.#client = new Client(connection);
    this.#order = order;
    this.#moves = goal.type === 'drain' ? [] : moves;
    this.#ended = this.#run();
  }

  /** Cancels the moves that have begun. Partitions that have arrived stay where they are. */
  stop(): Promise<void> {
    this.#stopping.abort();
    return this.#ended;
  }

  async #run(): Promise<void> {
    const { goal, moves, bytesPerSecond } = this.#order;
    const context = {
      admin: this.#client.admin(),
      world: nodeWorld(),
      signal: this.#stopping.signal,
      onEvent: (event: OperationEvent) => this.#show(event),
    };
    try {
      if (goal.type === 'drain') await drainBrokers(context, [goal.broker], { bytesPerSecond });
      else await moveReplicas(context, moves, { bytesPerSecond });
      this.progress.state = 'Done';
    } catch (error) {
      const isStopped = this.#stopping.signal.aborted;
      if (isStopped) await this.#cancel().catch((failure: unknown) => this.#noteFailure(failure));
      else this.#noteFailure(error);
      this.progress.state = isStopped ? 'Stopped' : 'Failed';
    }
    await this.#client.close().catch((error: unknown) => this.#noteFailure(error));
  }

  #show(event: OperationEvent): void {
    const { progress } = this;
    switch (event.type) {
      case 'moves-planned':
        this.#moves = event.moves;
        this.#earlierCount = progress.movedCount;
        progress.moveCount = progress.movedCount + event.moves.length;
        return;
      case 'moved':
        progress.movedCount = this.#earlierCount + event.count;
        return;
      case 'plan-outdated':
        return this.#note('Partitions have changed meanwhile, so the rest is planned again.');
      case 'waiting':
        return this.#note(event.reason);
      case 'warning':
        return this.#note(event.message);
      default:
        return;
    }
  }

  async #cancel(): Promise<void> {
    const admin = this.#client.admin();
    const own = new Set(this.#moves.map(keyOf));
    const begun = (await admin.listReassignments()).filter((each) => own.has(keyOf(each)));
    if (begun.length === 0) return;
    await admin.alterReassignments(
      begun.map(({ topic, partition }) => ({ topic, partition, replicas: null })),
    );
  }

  #noteFailure(error: unknown): void {
    const causes = error instanceof DrainIncomplete ? error.causes : [];
    const message = error instanceof ClientError ? error.message : String(error);
    this.#note([message, ...causes].join('\n'));
  }

  #note(text: string): void {
    this.progress.notes = [...this.progress.notes, text].slice(-NOTES_MAX);
  }
}
