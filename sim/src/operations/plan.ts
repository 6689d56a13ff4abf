/** Plans a few actions of the operator, and crashes and network faults around them. */
import type { SimulatedRandom } from '../engine/random.ts';
import { type Action, drawAction } from '../faults/actions.ts';
import {
  drawPlan,
  type FaultType,
  LINK_FAULTS,
  type Plan,
  POWER_FAULTS,
  PROCESS_FAULTS,
} from '../faults/faults.ts';

export const BACKGROUND_FAULTS: readonly FaultType[] = [
  ...PROCESS_FAULTS,
  ...POWER_FAULTS,
  ...LINK_FAULTS,
  'kill controller',
  'isolate controller',
  'pause controller',
  'elect',
];

interface OperationsPlanOptions {
  readonly nodeCount: number;
  readonly faultMs: number;
  readonly actionTypes: readonly Action['type'][];
  readonly faultTypes: readonly string[] | undefined;
}

const ACTIONS_MAX = 3;
const BACKGROUND_FAULTS_MAX = 4;

export function drawOperations(
  random: SimulatedRandom,
  { nodeCount, faultMs, actionTypes, faultTypes }: OperationsPlanOptions,
): Plan {
  const isChosen = (type: string): boolean => faultTypes?.includes(type) ?? true;
  const types = BACKGROUND_FAULTS.filter(isChosen);
  const count = random.integer(BACKGROUND_FAULTS_MAX + 1);
  const plan = [...drawPlan(random, { types, nodeCount, fromMs: 0, untilMs: faultMs, count })];
  for (let left = random.integer(ACTIONS_MAX); left >= 0; left -= 1) {
    const type = random.oneOf(actionTypes.filter(isChosen));
    if (type === undefined) break;
    // Early, so that most other faults come during an action.
    const atMs = Math.round(random.between(0, faultMs / 2));
    plan.push({ atMs, nodeId: 1 + random.integer(nodeCount), fault: drawAction(random, type) });
  }
  return plan.toSorted((a, b) => a.atMs - b.atMs);
}
