/** A request that the suite "authorization" sends as each of its users. */
import type { Api, Encodable, MessageDefinition } from '@odradek/wire';
import { BatchBuilder } from '@odradek/wire/records';

export interface Ask {
  readonly request: MessageDefinition;
  readonly response: MessageDefinition;
  readonly version: number;
  /** The body for a user, whose topic is `t-NAME`, and so on. */
  readonly body: Body<object>;
  /** Uses the connection of the previous request, because it belongs to the same session. */
  readonly keepsConnection: boolean;
}

type Body<Value> = (user: string, idOf: (topic: string) => string) => Value;

export function ask<Request extends MessageDefinition>(
  { request, response }: Api<Request>,
  version: number,
  body: Body<Encodable<Request>>,
  { keepsConnection = false } = {},
): Ask {
  return { request, response, version, body, keepsConnection };
}

export const topic = (user: string): string => `t-${user}`;
export const group = (user: string): string => `g-${user}`;
export const id = (user: string): string => `x-${user}`;

export function batch(): Buffer {
  const builder = new BatchBuilder();
  builder.append({ timestamp: Date.now(), key: null, value: Buffer.from('a'), headers: [] });
  return Buffer.from(builder.build());
}
