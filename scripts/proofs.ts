/**
 * `npm run proofs [-- PART… --list --seed N --minutes N --resume]`: the tests that take too long for
 * `.ci/run`. `--minutes` starts no proof after that time. `--resume` leaves out the proofs that have
 * passed with the same sources and seed. If all files are committed, the results are kept for `npm run figures`.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { choose, parseChoice, runChosen, wholeNumber } from './tiers/command.ts';
import type { Part } from './tiers/part.ts';
import type { Outcome } from './tiers/part-process.ts';
import { proofVerdictOf, readResults, writeResults } from './tiers/proof-results.ts';
import { latestResultsFile, resultsFolder } from './tiers/run-parts.ts';
import { FIRST_PROOF_SEED, proofParts } from './tiers/tiers.ts';
import { cleanCommit, sourcesDigest } from './tiers/working-tree.ts';

const { values, positionals } = parseChoice({
  seed: { type: 'string', default: `${FIRST_PROOF_SEED}` },
  minutes: { type: 'string' },
  resume: { type: 'boolean', default: false },
});
const seed = wholeNumber('seed', values.seed);
const startMinutesMax =
  values.minutes === undefined ? Infinity : wholeNumber('minutes', values.minutes);
const passedFile = join(resultsFolder, `passed-${sourcesDigest()}-${seed}.txt`);
const passed =
  values.resume && existsSync(passedFile) ? readFileSync(passedFile, 'utf8').split('\n') : [];
const chosen = choose(await proofParts(seed), positionals);
const left = chosen.filter(({ name }) => !passed.includes(name));
if (values.resume) {
  const passedCount = chosen.length - left.length;
  console.log(`${passedCount} of ${chosen.length} proofs have passed with these sources and seed.`);
}
const commit = cleanCommit();
if (commit === undefined && !values.list)
  console.log('Some files are not committed, so "npm run figures" will not store these results.');
if (left.length > 0) {
  const options = { startMinutesMax, onOutcome: keep };
  process.exitCode = await runChosen(left, { values, positionals: [] }, options);
}

function keep({ name }: Part, outcome: Outcome): void {
  const verdict = proofVerdictOf(outcome);
  if (verdict === 'passed') appendFileSync(passedFile, `${name}\n`);
  if (commit === undefined) return;
  const result = { verdict, commit, date: new Date().toISOString().slice(0, 10), seed };
  writeResults(latestResultsFile, new Map(readResults(latestResultsFile)).set(name, result));
}
