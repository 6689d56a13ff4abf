/** Workloads whose replicas are compared all the time. A trial fails if a node reports a difference. */
import { compact } from './compact.ts';
import { transactionsTiered } from './transactions.ts';
import type { Workload } from './workload.ts';

export const compactCompared: Workload = compared(compact);
export const transactionsTieredCompared: Workload = compared(transactionsTiered);

function compared(workload: Workload): Workload {
  const check = { 'log.check.interval.ms': '300', 'log.check.max.bytes.per.second': '67108864' };
  return {
    ...workload,
    name: `${workload.name}-compared`,
    settings: { ...workload.settings, ...check },
  };
}
