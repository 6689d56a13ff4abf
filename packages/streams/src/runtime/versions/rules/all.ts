/** The table of all rules. Their order matters only for the reference. */
import { DROPPED_STORE_RULES } from './dropped-stores.ts';
import { PARTITIONING_RULES } from './partitioning.ts';
import type { Rule } from './rule.ts';
import { STORE_NOTES } from './store-notes.ts';
import { STORE_REFUSALS } from './store-refusals.ts';
import { TOPIC_RULES } from './topics.ts';

export const RULES: readonly Rule[] = [
  ...STORE_REFUSALS,
  ...STORE_NOTES,
  ...DROPPED_STORE_RULES,
  ...PARTITIONING_RULES,
  ...TOPIC_RULES,
];
