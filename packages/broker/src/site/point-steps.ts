/**
 * The steps of a recovery point. Writes go on meanwhile, so the order makes it safe: what refers to records is
 * read before them, and what they refer to after them. Services declare what their topics are.
 */
import type { NodeConfig } from '../config/node-config.ts';
import type { Replica } from '../replicas/replica.ts';

export const pointStep = { hold: 0, offsets: 1, records: 2, schemas: 3, release: 4 } as const;

const stepsOfRoles: ReadonlyMap<string, number> = new Map([
  ['connect-offsets', pointStep.offsets],
  ['schemas', pointStep.schemas],
  ['connect-configs', pointStep.schemas],
  ['sql-catalog', pointStep.schemas],
]);

/** Returns the step in which the end of a replica is read. */
export function readingSteps(config: NodeConfig): (replica: Replica) => number {
  const declared = new Map(
    config.get('internal.topic.roles').map((entry) => {
      const [topic = '', role = ''] = entry.split(':');
      return [topic, stepsOfRoles.get(role)];
    }),
  );
  return ({ topic, internal, log }) => {
    if (internal) return pointStep.offsets;
    // Java's services declare nothing. For a user's topic with such a name, any step is right.
    const byName = /offset/i.test(topic)
      ? pointStep.offsets
      : /schemas/i.test(topic)
        ? pointStep.schemas
        : undefined;
    return (
      declared.get(topic) ?? (log.config.cleanupCompact ? byName : undefined) ?? pointStep.records
    );
  };
}
