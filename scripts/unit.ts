/**
 * Unit and property tests of all packages: `npm run unit`, or with parts of paths,
 * `npm run unit -- packages/log producer`.
 */
import { seed } from './property-seed.ts';
import { parseChoice, refuse, runChosen } from './tiers/command.ts';
import { PART_MINUTES_MAX } from './tiers/run-parts.ts';
import { testFiles, unitParts } from './tiers/unit-parts.ts';

const { values, positionals } = parseChoice({});
const files = testFiles().filter(
  (file) => positionals.length === 0 || positionals.some((pattern) => file.includes(pattern)),
);
if (files.length === 0) refuse(`No test file has ${positionals.join(' or ')} in its path.`);
console.log(`Property tests use seed ${seed}. ODRADEK_SEED=N chooses another.`);
// Some of a part's files must not give their time to the whole part.
const suffix = positionals.length === 0 ? '' : ':chosen-files';
const parts = unitParts(files).map((part) => ({ ...part, name: part.name + suffix }));
process.exitCode = await runChosen(
  parts,
  { values, positionals: [] },
  { partMinutesMax: PART_MINUTES_MAX },
);
