/**
 * `npm run test-rest [-- PART… --list --repeat N]`: what `.ci/run` runs after `npm test`. What a
 * machine has no tools for is named at the end; `ODRADEK_INTEROP=all` makes that a failure.
 */
import { parseChoice, runChosen } from './tiers/command.ts';
import { PART_MINUTES_MAX } from './tiers/run-parts.ts';
import { CI_BUDGET_MINUTES, ciParts, forNewcomers } from './tiers/tiers.ts';

const choice = parseChoice({});
const parts = (await ciParts()).filter(
  ({ name }) => choice.positionals.length > 0 || !forNewcomers.includes(name),
);
process.exitCode = await runChosen(parts, choice, {
  budgetMinutes: CI_BUDGET_MINUTES,
  partMinutesMax: PART_MINUTES_MAX,
});
