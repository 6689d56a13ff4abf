/**
 * Release 0.4.0 has stored no schemas of keys. The tables that it has sent begin with their present
 * types at the first start, since a migration may come before their next event.
 */
import { unlessSilent } from '../tasks/silence.ts';
import type { CaptureTask, ChangeLog } from './change-log.ts';
import { formOf } from './key-forms.ts';
import type { Scope } from './scope.ts';

export async function adoptEarlierKeys(
  task: CaptureTask,
  log: ChangeLog,
  scope: Scope,
): Promise<void> {
  for (const table of scope.tables) {
    const { name } = table;
    const { fields, keys } = log.states.get(name) ?? {};
    if (fields === undefined || keys !== undefined || !scope.hasKey(name)) continue;
    // A table that cannot be described must not stop the others. It begins with its next event.
    const described = log.describe(table).catch((error: unknown) => {
      task.signal.throwIfAborted();
      task.log.warn("the types of a table's key cannot be read", {
        table: name,
        error: String(error),
      });
    });
    const events = await unlessSilent(task, described);
    if (!events?.hasKey) continue;
    const schema = events.keySchema;
    log.states.update(name, { keys: { form: formOf(schema), schemas: [schema] } });
  }
}
