/** The suite "log-format". Its checks are in `run.ts`. */
import { checkListSuite } from '../../harness/check-list.ts';
import type { Suite } from '../../harness/suite.ts';
import { runLogFormat } from './run.ts';

export const logFormat: Suite = checkListSuite(
  {
    name: 'log-format',
    proves: 'Apache Kafka’s dump tool and its log read our logs without a complaint',
    inputs: ['packages/broker'],
    ciParts: [],
  },
  runLogFormat,
);
