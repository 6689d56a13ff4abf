/** `npm test`: what a newcomer needs to see that Odradek works. It needs only Node. */
import { parseChoice, runChosen } from './tiers/command.ts';
import { PART_MINUTES_MAX } from './tiers/run-parts.ts';
import { TEST_BUDGET_MINUTES, testParts } from './tiers/tiers.ts';

const choice = parseChoice({});
process.exitCode = await runChosen(await testParts(), choice, {
  budgetMinutes: TEST_BUDGET_MINUTES,
  partMinutesMax: PART_MINUTES_MAX,
});
