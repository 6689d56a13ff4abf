/** What is lost with a topic in which the brokers or a service keep their state. */
import type { TopicRole } from '@odradek/operations/topics';

const byRole: Partial<Record<TopicRole, string>> = {
  schemas:
    'The schema registry keeps its schemas here. All of them would be lost, and messages that were written with them could no longer be decoded.',
  'connect-configs':
    'Connect keeps its connectors here. All of them would be lost, with their settings.',
  'connect-offsets':
    'Connect keeps the positions of its source connectors here. They would start again, and copy data twice or skip it.',
  'connect-status':
    'Connect keeps the states of its connectors here. Their failures and their lists of topics would be lost.',
  'sql-catalog':
    'The SQL service keeps its views and the declared columns of topics here. All of them would be lost.',
  'gateway-keys':
    'The gateways keep their idempotency keys here. Requests that are repeated would be written again.',
  'streams-changelog':
    'A Streams application keeps the backup of a store here. It could no longer restore that state.',
  'streams-repartition':
    'A Streams application passes messages through this topic. Those that it has not processed would be lost.',
};

const ofBrokers: ReadonlyMap<string, string> = new Map([
  [
    '__consumer_offsets',
    'The brokers keep groups here. All groups would lose their committed offsets.',
  ],
  [
    '__transaction_state',
    'The brokers keep transactions here. Open ones could no longer be committed or aborted.',
  ],
  [
    '__share_group_state',
    'The brokers keep share groups here. They would forget which messages were acknowledged.',
  ],
  ['__odradek_audit', 'This is the audit log. The record of who did what would be lost.'],
]);

/** What would be lost with the topic's messages, besides the messages themselves. */
export function lossOf(topic: string, role: TopicRole): string | undefined {
  return ofBrokers.get(topic) ?? byRole[role];
}
