/**
 * Subscriptions by pattern: when matching topics are looked up, and what changes when they are
 * found.
 *
 * A lookup takes time, so the broker does it and calls `patternsFound` with the result. All
 * patterns of a group are looked up together, so that they cause one rebalance; and not too often,
 * whatever clients do.
 *
 * Spec: KIP-848 (SubscribedTopicRegex).
 */
import { errorCode } from '@odradek/wire/errors';
import type { DecisionContext } from '../decision-context.ts';
import type { MemberChange } from '../modern/group-kind.ts';
import { Refusal } from '../modern/refusal.ts';
import { type ResolvedPattern, sameNames } from '../modern/subscriptions.ts';
import type { ConsumerMember } from './consumer-member.ts';
import type { ConsumerGroup, ConsumerPatternEntry } from './types.ts';

/** The shortest time between two lookups of a group. */
const LOOKUP_PAUSE_MS = 10_000;

/** What the broker looks up: all topics that match and that the client may describe. */
export interface PatternLookup {
  readonly groupId: string;
  readonly patterns: readonly string[];
  readonly mayDescribe: (topic: string) => boolean;
}

/** Whether the member's pattern has changed, and whether its topics are known already. */
type PatternChange = 'same' | 'changed' | 'known';

/** Takes over a member's new pattern, or refuses it. */
export function changePattern(
  group: ConsumerGroup,
  change: MemberChange<ConsumerMember>,
  mayDescribe: (topic: string) => boolean,
  context: DecisionContext,
): PatternChange | Refusal {
  const { groupId } = group;
  const { subscriptions } = group.details;
  const before = change.present.subscribedTopicRegex || undefined;
  const after = change.updated.subscribedTopicRegex || undefined;
  const isSame = change.present.subscribedTopicRegex === change.updated.subscribedTopicRegex;
  const isNew = !isSame && after !== undefined && subscriptions.subscriberCount(after) === 0;
  if (isNew) {
    const fault = context.options.consumer.patternFault(after);
    if (fault !== undefined) {
      return new Refusal(
        errorCode.INVALID_REGULAR_EXPRESSION,
        `SubscribedTopicRegex \`${after}\` is not a valid regular expression: ${fault}.`,
      );
    }
  }
  if (!isSame && before !== undefined && subscriptions.subscriberCount(before) === 1) {
    context.effects.write(patternEntry(groupId, before, null));
  }
  lookUpIfDue(group, { before, after, isNew }, mayDescribe, context);
  if (isSame) return 'same';
  const isKnown =
    after === undefined ? before !== undefined : !isNew && subscriptions.resolved().has(after);
  return isKnown ? 'known' : 'changed';
}

function lookUpIfDue(
  group: ConsumerGroup,
  change: {
    readonly before?: string | undefined;
    readonly after?: string | undefined;
    readonly isNew: boolean;
  },
  mayDescribe: (topic: string) => boolean,
  context: DecisionContext,
): void {
  const { groupId } = group;
  const { subscriptions } = group.details;
  if (!change.isNew && subscriptions.patterns().size === 0) return;
  if (context.lookups.has(groupId)) return;
  // All patterns are looked up together, so any of them tells when.
  const [resolved] = subscriptions.resolved().values();
  const { wallMs } = context.now;
  if (resolved !== undefined && wallMs <= resolved.timestampMs + LOOKUP_PAUSE_MS) return;
  const patterns = patternsAfter(subscriptions.patterns(), change);
  const isDue =
    change.isNew ||
    patterns.length !== subscriptions.resolved().size ||
    (resolved?.version ?? 0) < context.newTopicsVersion ||
    wallMs > (resolved?.timestampMs ?? 0) + context.options.consumer.patternRefreshMs;
  if (!isDue || patterns.length === 0) return;
  context.lookups.add(groupId);
  context.effects.lookUp({ groupId, patterns, mayDescribe });
}

function patternsAfter(
  present: ReadonlyMap<string, number>,
  change: { readonly before?: string | undefined; readonly after?: string | undefined },
): string[] {
  const patterns = new Set(present.keys());
  if (change.before !== undefined && change.before !== change.after) {
    if (present.get(change.before) === 1) patterns.delete(change.before);
  }
  if (change.after !== undefined) patterns.add(change.after);
  return [...patterns];
}

/** Takes over what the broker found for the patterns of a group. */
export function patternsFound(
  group: ConsumerGroup,
  found: ReadonlyMap<string, ResolvedPattern>,
  context: DecisionContext,
): void {
  const { groupId } = group;
  const subscriptions = group.details.subscriptions.copy();
  let needsEpoch = false;
  for (const [pattern, resolved] of found) {
    // All its subscribers may have left.
    if (group.details.subscriptions.subscriberCount(pattern) === 0) continue;
    const before = group.details.subscriptions.resolved().get(pattern);
    // A change to an unknown pattern has waited for this epoch, even if the pattern matches nothing.
    if (before === undefined || !sameNames(before.topics, resolved.topics)) needsEpoch = true;
    subscriptions.resolve(pattern, resolved);
    context.effects.write(patternEntry(groupId, pattern, resolved));
  }
  const metadataHash = context.hashes.ofAll(subscriptions.topicNames());
  if (needsEpoch || metadataHash !== group.current.metadataHash) {
    const value = { epoch: group.epoch + 1, metadataHash };
    context.effects.write({ type: 'group-epoch', kind: 'consumer', groupId, value });
    group.refresh.done(value.epoch);
  }
}

export function patternEntry(
  groupId: string,
  pattern: string,
  value: ResolvedPattern | null,
): ConsumerPatternEntry {
  return { type: 'consumer-pattern', kind: 'consumer', groupId, pattern, value };
}
