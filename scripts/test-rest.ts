/**
 * `npm run test-rest`: what `npm test` leaves out. What a machine has no tools for is named at the end;
 * `ODRADEK_INTEROP=all` makes that a failure, and adds the suites with servers.
 */
import { compileCache, run, runTogether, step, summarize } from './run.ts';
import { QUICK_SEEDS } from './slow-tests.ts';
import { unit } from './unit.ts';

summarize([
  await step('slow unit tests', () => unit({ speed: 'slow' })),
  await step('simulation', () =>
    runTogether([
      ['sim/src/main.ts', '--from', `${QUICK_SEEDS + 1}`, '--to', '48'],
      ['sim/src/main.ts', '--found'],
      ['sim/year.ts', '--short'],
    ]),
  ),
  await step('interop', () => run('node', ['interop/main.ts'], { env: compileCache })),
]);
