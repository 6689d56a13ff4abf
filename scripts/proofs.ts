/**
 * `npm run proofs [-- PART… --list --seed N --minutes N --resume]`: the tests that take too long for
 * `.ci/run`. `--minutes` starts no proof after that time. `--resume` leaves out the proofs that have
 * passed with the same product and seed. If all files are committed, the results are kept for that and for `npm run figures`.
 */
import { choose, parseChoice, runChosen, wholeNumber } from './tiers/command.ts';
import type { Part } from './tiers/part.ts';
import type { Outcome } from './tiers/part-process.ts';
import {
  proofVerdictOf,
  readResults,
  storedResultsFile,
  writeResults,
} from './tiers/proof-results.ts';
import { latestResultsFile } from './tiers/run-parts.ts';
import { FIRST_PROOF_SEED, proofParts } from './tiers/tiers.ts';
import { cleanCommit, productCommit } from './tiers/working-tree.ts';

const { values, positionals } = parseChoice({
  seed: { type: 'string', default: `${FIRST_PROOF_SEED}` },
  minutes: { type: 'string' },
  resume: { type: 'boolean', default: false },
});
const seed = wholeNumber('seed', values.seed);
const startMinutesMax =
  values.minutes === undefined ? Infinity : wholeNumber('minutes', values.minutes);
const [commit, product] = [cleanCommit(), productCommit()];
const known = new Map([...readResults(storedResultsFile), ...readResults(latestResultsFile)]);
const chosen = choose(await proofParts(seed), positionals);
const left = values.resume ? chosen.filter((part) => !hasPassed(part)) : chosen;
if (values.resume) {
  const passedCount = chosen.length - left.length;
  console.log(`${passedCount} of ${chosen.length} proofs have passed with this product and seed.`);
}
if (commit === undefined && !values.list)
  console.log('Some files are not committed, so the results of this run will not be kept.');
if (left.length > 0) {
  const options = { startMinutesMax, onOutcome: keep };
  process.exitCode = await runChosen(left, { values, positionals: [] }, options);
}

function hasPassed({ name }: Part): boolean {
  const result = known.get(name);
  return result?.verdict === 'passed' && result.product === product && result.seed === seed;
}

function keep({ name }: Part, outcome: Outcome): void {
  if (commit === undefined || product === undefined) return;
  const date = new Date().toISOString().slice(0, 10);
  const result = { verdict: proofVerdictOf(outcome), commit, product, date, seed };
  writeResults(latestResultsFile, new Map(readResults(latestResultsFile)).set(name, result));
}
