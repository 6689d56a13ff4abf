/** Steps that several lives share. */
import assert from 'node:assert/strict';
import { type Admin, isBrokerError, type NewTopic } from '@odradek/client';
import { sendHttp } from '@odradek/world/node/http';
import { eventually } from '@odradek/world/testing';
import type { Site } from './site.ts';

export type Life = (site: Site, name: string, turn: number) => Promise<void>;

const STEP_MS_MAX = 120_000;
export const patience: { readonly timeoutMs: number; readonly pauseMs: number } = {
  timeoutMs: STEP_MS_MAX,
  pauseMs: 200,
};

/**
 * If the controller changes, as it may on a busy machine, a broker forwards a request again. The new
 * controller then reports that the topic exists. No other life uses that name, so that counts as success.
 */
export async function createTopic(admin: Admin, topic: NewTopic): Promise<void> {
  await admin.createTopics([topic]).catch((error: unknown) => {
    if (!isBrokerError(error, 'TOPIC_ALREADY_EXISTS')) throw error;
  });
}

/** Likewise accepts that a repeated request finds its work done. */
export async function deleteTopic(admin: Admin, name: string): Promise<void> {
  await admin.deleteTopics([name]).catch((error: unknown) => {
    if (!isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
  });
}

export async function readUntil(
  records: AsyncIterable<{ readonly value: Buffer | null }> & { close(): Promise<void> },
  last: string,
): Promise<void> {
  const timer = setTimeout(() => void records.close(), STEP_MS_MAX);
  try {
    for await (const { value } of records) if (value?.toString() === last) return;
    throw new Error(`the record ${last} did not arrive within ${STEP_MS_MAX} ms`);
  } finally {
    clearTimeout(timer);
  }
}

/** Status 409 is how Connect asks for a request again after a rebalance. */
export async function call(method: string, url: string, json?: object): Promise<string> {
  const request = {
    method,
    headers: { 'content-type': 'application/json' },
    body: Buffer.from(JSON.stringify(json) ?? ''),
    timeoutMs: STEP_MS_MAX,
  };
  const { status, body } = await eventually(async () => {
    const response = await sendHttp(url, request);
    assert.notEqual(response.status, 409, `${method} ${url}: ${response.body}`);
    return response;
  }, patience);
  if (status >= 300) throw new Error(`${method} ${url}: status ${status}: ${body}`);
  return body.toString();
}
