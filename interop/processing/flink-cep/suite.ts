/** The suite "flink-cep". Its checks are in `run.ts`. */
import { checkListSuite } from '../../harness/check-list.ts';
import type { Suite } from '../../harness/suite.ts';
import { runFlinkCep } from './run.ts';

export const flinkCep: Suite = checkListSuite(
  {
    name: 'flink-cep',
    proves: 'random patterns over random events have the same matches and timeouts as in Flink CEP',
    inputs: ['packages/streams'],
  },
  () => runFlinkCep(),
);
