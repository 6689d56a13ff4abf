/** `npm run figures`: stores the times that the latest runs in this checkout have measured. */
import { readFigures, storedFiguresFile, writeFigures } from './tiers/figures.ts';
import { latestFiguresFile } from './tiers/run-parts.ts';
import { ciParts, FIRST_PROOF_SEED, proofParts } from './tiers/tiers.ts';

const parts = [...(await ciParts()), ...(await proofParts(FIRST_PROOF_SEED))];
const names = new Set(parts.map(({ name }) => name));
const latest = readFigures(latestFiguresFile);
const merged = [...readFigures(storedFiguresFile), ...latest];
writeFigures(storedFiguresFile, new Map(merged.filter(([name]) => names.has(name))));
console.log(
  `${storedFiguresFile} has new figures of ${names.intersection(latest).size} parts. Run "npm run docs" next.`,
);
