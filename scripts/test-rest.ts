/**
 * `npm run test-rest`: what `npm test` leaves out. What a machine has no tools for is named at the end;
 * `ODRADEK_INTEROP=all` makes that a failure, and adds the suites with servers.
 */
import { run, startInIdleTime, step, summarize, testEnvironment } from './run.ts';
import { QUICK_SEEDS } from './slow-tests.ts';
import { unit } from './unit.ts';

// The other tests often wait for servers, and a simulation has no real timers.
const simulation = startInIdleTime([
  ['sim/src/main.ts', '--from', `${QUICK_SEEDS + 1}`, '--to', '48'],
  ['sim/src/main.ts', '--found'],
  [
    'sim/src/main.ts',
    '--workload',
    'cluster-links',
    '--nodes',
    'any',
    '--from',
    '1',
    '--to',
    '8',
    '--once',
  ],
  ['sim/year.ts', '--short'],
]);

// The suites print thousands of lines, and often only the end of a log is kept. So they go first.
summarize([
  await step('interop', () => run('node', ['interop/main.ts'], { env: testEnvironment })),
  await step('slow unit tests', () => unit({ speed: 'slow' })),
  await step('the rest of the simulation', simulation),
]);
