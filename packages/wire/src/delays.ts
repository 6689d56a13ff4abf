/** The names by which a producer asks for delayed delivery. See decision 0073. */

const PREFIX = '__delayed.';

export const delayHeaders = {
  at: 'deliver-at',
  after: 'deliver-after',
  cron: 'deliver-cron',
  zone: 'deliver-zone',
  id: 'deliver-id',
  cancel: 'deliver-cancel',
  /** Of the record that arrives. */
  due: 'due-at',
} as const;

/** The topic in which the records for `topic` wait. */
export function stagingTopicOf(topic: string): string {
  return PREFIX + topic;
}

/** `undefined` if the topic is no staging topic. */
export function targetTopicOf(topic: string): string | undefined {
  return topic.startsWith(PREFIX) ? topic.slice(PREFIX.length) : undefined;
}

/** The topic whose ACLs, schemas and masks apply. A delayed record has those of its target while it waits. */
export function ruleTopicOf(topic: string): string {
  return targetTopicOf(topic) ?? topic;
}
