/** `npm run figures`: stores the times that the latest runs in this checkout have measured, and the results of its proofs. */
import { readFigures, storedFiguresFile, writeFigures } from './tiers/figures.ts';
import { readResults, storedResultsFile, writeResults } from './tiers/proof-results.ts';
import { latestFiguresFile, latestResultsFile } from './tiers/run-parts.ts';
import { ciParts, FIRST_PROOF_SEED, proofParts } from './tiers/tiers.ts';

const parts = [...(await ciParts()), ...(await proofParts(FIRST_PROOF_SEED))];
const names = new Set(parts.map(({ name }) => name));
const figures = readFigures(latestFiguresFile);
const results = readResults(latestResultsFile);
writeFigures(storedFiguresFile, merged(readFigures(storedFiguresFile), figures));
writeResults(storedResultsFile, merged(readResults(storedResultsFile), results));
console.log(
  `Stored the times of ${names.intersection(figures).size} parts and the results of ${names.intersection(results).size} proofs. Run "npm run docs" next.`,
);

/** Leaves out the parts that no longer exist. */
function merged<Value>(
  stored: ReadonlyMap<string, Value>,
  latest: ReadonlyMap<string, Value>,
): ReadonlyMap<string, Value> {
  return new Map([...stored, ...latest].filter(([name]) => names.has(name)));
}
