/** Plans connectors, with the validation and the difference of `connect apply`. */
import { isDeepStrictEqual } from 'node:util';
import {
  currentConnectors,
  deleteConnector,
  putConnector,
  validatedDifference,
} from '../../connect/connector-changes.ts';
import { remoteWorker, type WorkerChoice } from '../../connect/remote.ts';
import type { Connector } from '../reading/resources.ts';
import type { Planning } from './plan.ts';

export async function planConnectors(
  connectors: readonly Connector[],
  { plan, pruning, choice }: Planning & { readonly choice: WorkerChoice },
): Promise<void> {
  if (connectors.length === 0 && !pruning.has('connectors')) return;
  const ask = remoteWorker(choice);
  const existing = await currentConnectors(ask);
  for (const connector of connectors) {
    const { name, config, secrets } = connector;
    const before = existing.get(name);
    if (isDeepStrictEqual(before, config)) continue;
    await plan.checking(connector, async () => {
      plan.changes.push({
        title: `${before === undefined ? 'create' : 'change'} connector ${name}`,
        details: await validatedDifference(ask, before, config, secrets),
        isRepeatable: true,
        run: () => putConnector(ask, config, secrets),
      });
    });
  }
  for (const name of pruning.undeclared('connectors', plan, {
    all: [...existing.keys()],
    nameOf: (each) => each,
    isDeclared: (each) => connectors.some((connector) => connector.name === each),
  })) {
    const run = () => deleteConnector(ask, name);
    plan.deletions.push({ title: `delete connector ${name}`, isRepeatable: true, run });
  }
}
