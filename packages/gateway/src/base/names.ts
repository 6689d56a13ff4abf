/** The names of topics and the numbers of partitions, in bodies and in paths. */
import { HttpError } from '@odradek/rest';
import * as z from 'zod/mini';
import { codes } from './errors.ts';

const TOPIC = /^[\w.-]{1,249}$/;

export const partitionNumber = z.int32().check(z.gte(0));
export const topicName = z.string().check(z.regex(TOPIC, 'expected the name of a topic'));

/** The client would wait for a topic whose name no broker accepts. */
export function topicIn({ topic }: { readonly topic: string }): string {
  if (TOPIC.test(topic)) return topic;
  throw new HttpError(codes.noTopic, `${JSON.stringify(topic)} cannot be the name of a topic.`);
}

export function partitionIn({ partition }: { readonly partition: string }): number {
  if (/^\d{1,9}$/.test(partition)) return Number(partition);
  throw new HttpError(codes.noPartition, `${JSON.stringify(partition)} is no partition number.`);
}
