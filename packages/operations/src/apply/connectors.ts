/** Plans connectors, with the validation and the difference of `connect apply`. */

import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '@odradek/client/any-world';
import {
  type AskWorker,
  connectorLeftovers,
  currentConnectors,
  deleteConnector,
  putConnector,
  validatedDifference,
} from './connector-changes.ts';
import type { Planning } from './plan.ts';
import type { ConnectorResource } from './resources.ts';

export async function planConnectors(
  connectors: readonly ConnectorResource[],
  { plan, pruning }: Planning,
  ask: AskWorker | undefined,
): Promise<void> {
  if (connectors.length === 0 && !pruning.has('connectors')) return;
  if (ask === undefined) throw new UsageError('connectors need the option askWorker');
  const existing = await currentConnectors(ask);
  for (const connector of connectors) {
    const { config, secrets } = connector;
    const { name } = config;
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
    isDeclared: (each) => connectors.some((connector) => connector.config.name === each),
  })) {
    const run = () => deleteConnector(ask, name);
    const leftovers = await connectorLeftovers(ask, name);
    plan.deletions.push({
      title: `delete connector ${name}`,
      ...(leftovers !== '' && { warnings: [leftovers] }),
      isRepeatable: true,
      run,
    });
  }
}
