/** `npm run check [-- lint types …]`: everything that needs no run of the code. */
import { parseArgs } from 'node:util';
import { runChosen, sharedOptions } from './tiers/command.ts';
import { staticParts } from './tiers/static-parts.ts';

const { values, positionals } = parseArgs({ allowPositionals: true, options: sharedOptions });
const choice = { values, positionals: positionals.map((word) => `check/${word}`) };
process.exitCode = await runChosen(staticParts, choice, {});
