/** Runs the steps of a plan in order. Later ones may depend on earlier ones, so a failure ends it. */
import type { Context } from '../process/context.ts';
import type { Patience } from './patience.ts';
import type { Step } from './planning/plan.ts';

export async function runSteps(
  steps: readonly Step[],
  patience: Patience,
  context: Context,
): Promise<void> {
  for (const [index, step] of steps.entries()) {
    try {
      context.signal.throwIfAborted();
      await (step.isRepeatable === true ? patience.repeat(() => step.run()) : step.run());
    } catch (error) {
      context.printError(
        [
          `failed: ${step.title}`,
          ...steps.slice(index + 1).map(({ title }) => `not applied: ${title}`),
          `Applied ${index} of ${steps.length} changes. Another run continues from there.`,
        ].join('\n'),
      );
      throw error;
    }
    context.print(`applied: ${step.title}`);
  }
}
