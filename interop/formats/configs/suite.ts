/** The suite "configs". Its checks are in `run.ts`. */
import { checkListSuite } from '../../harness/check-list.ts';
import type { Suite } from '../../harness/suite.ts';
import { runConfigs } from './run.ts';

export const configs: Suite = checkListSuite(
  {
    name: 'configs',
    proves: 'every setting is defined, read and described as Apache Kafka does',
    inputs: ['packages/broker'],
    ciParts: [],
  },
  runConfigs,
);
