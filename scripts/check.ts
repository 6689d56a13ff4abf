/** `npm run check [-- lint types …]`: everything that needs no run of the code. */
import { parseChoice, runChosen } from './tiers/command.ts';
import { staticParts } from './tiers/static-parts.ts';

const { values, positionals } = parseChoice({});
const choice = { values, positionals: positionals.map((word) => `check/${word}`) };
process.exitCode = await runChosen(staticParts, choice, {});
