/** `npm test`: what a newcomer needs to see that Odradek works. It needs only Node. */
import { parseArgs } from 'node:util';
import { runChosen, sharedOptions } from './tiers/command.ts';
import { PART_MINUTES_MAX } from './tiers/run-parts.ts';
import { TEST_BUDGET_MINUTES, testParts } from './tiers/tiers.ts';

const choice = parseArgs({ allowPositionals: true, options: sharedOptions });
process.exitCode = await runChosen(await testParts(), choice, {
  budgetMinutes: TEST_BUDGET_MINUTES,
  partMinutesMax: PART_MINUTES_MAX,
});
