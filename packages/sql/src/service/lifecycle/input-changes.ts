/** Refuses a new version of a view that would lose something of its inputs without its owner's word. */

import { missingAmong } from '@odradek/records';
import { some } from '@odradek/world/text';
import type { StoredView } from '../../catalog/stored-view.ts';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import type { Plan } from '../../views/plan/plan.ts';
import { missingFieldAdvice, neededFieldsOf } from '../../views/records/needed-fields.ts';

/** The new plan is made for the schemas of today, so its workers would not notice the loss. */
export function checkNeededFields(old: Plan, plan: Plan): void {
  for (const input of plan.inputs) {
    const former = old.inputs.find(({ topic }) => topic === input.topic);
    for (const part of ['key', 'value'] as const) {
      const [before, now] = [former?.[part].schemas, input[part].schemas];
      if (before === undefined || now === undefined) continue;
      const shape = { schemas: before, hints: input[part].hints };
      const gone = missingAmong(neededFieldsOf(plan, input)[part], shape, now.newest);
      if (gone.length > 0)
        throw new SqlError(
          sqlStates.invalidStatement,
          `The schema of ${input.topic} no longer has the field ${gone[0]}, which the query uses. ${missingFieldAdvice(plan, ...gone)}`,
        );
    }
  }
}

/** `cutTopics` are the inputs of which retention has deleted records, and that the statement does not accept so. */
export function checkRebuild(
  { name, current }: StoredView,
  plan: Plan,
  cutTopics: readonly string[],
): void {
  const lost = plan.inputs.filter(({ topic, ranges = [] }) => {
    if (!cutTopics.includes(topic) || current.inputs.every((input) => input.topic !== topic))
      return false;
    const first = current.firstOffsets?.find((each) => each.topic === topic)?.offsets;
    return ranges.some(({ partition, start }) => start > (first?.[partition] ?? 0));
  });
  if (lost.length === 0) return;
  const topics = lost.map(({ topic }) => topic);
  throw new SqlError(
    sqlStates.recordsDeleted,
    `This change builds ${name} again, but retention has deleted records of ${some(topics)} that the view has counted. To lose what they have added, say WITH (incomplete_inputs = '${topics.join(', ')}'). To keep it, create the new version under another name.`,
  );
}
