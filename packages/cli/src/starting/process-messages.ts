/** The messages between the parent process and the processes of its nodes. */
import type { NewCluster, StartNodeOptions } from '@odradek/broker';

export interface StartOrder {
  readonly type: 'start';
  readonly settings: readonly (readonly [name: string, text: string])[];
  readonly cluster: NewCluster;
  readonly report: NonNullable<StartNodeOptions['report']>;
}

export type Order = StartOrder | { readonly type: 'stop' };

/** The addresses that a node listens on, and those that it advertises. */
export interface Addresses {
  readonly listening: string;
  readonly advertised: string;
}

export type Notice =
  | ({ readonly type: 'serves' } & Addresses)
  | { readonly type: 'failed'; readonly message: string; readonly advice: string }
  /** This process got a signal, and all of them should stop. */
  | { readonly type: 'signal'; readonly name: string | undefined };
