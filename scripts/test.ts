/**
 * `npm test`: what needs only Node, and fits into five minutes on two cores. It does the same on every
 * machine. `test-rest.ts` has all else that a change must pass.
 */
import { check } from './check.ts';
import { runTogether, step, summarize } from './run.ts';
import { QUICK_SEEDS } from './slow-tests.ts';
import { unit } from './unit.ts';

/** The clients that npm installs. */
const clients = ['kafkajs', 'kafkajs-entry', 'platformatic'].flatMap((name) => ['--only', name]);

summarize([
  await check(),
  await step('unit', () => unit({ speed: 'quick' })),
  // The clients mostly wait, so the simulation runs meanwhile.
  await step('simulation and real clients', () =>
    runTogether([
      ['sim/src/main.ts', '--from', '1', '--to', `${QUICK_SEEDS}`],
      ['interop/main.ts', 'smoke', ...clients],
    ]),
  ),
]);
console.log('The slow tests, and those with Java, Go and Python: npm run test-rest');
