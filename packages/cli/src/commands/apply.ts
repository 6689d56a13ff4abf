/** Makes the topics, users, ACLs, quotas, schemas, views, connectors and links of a cluster what files say. */
import { topicConfigs } from '@odradek/broker';
import { Client } from '@odradek/client';
import {
  type ApplyPlan,
  checkApply,
  type Obstacle,
  type PruneScope,
  planApply,
  pruneKinds,
  runApply,
} from '@odradek/operations/apply';
import type { ClusterContext } from '@odradek/operations/context';
import { readResources } from '../apply/reading/files.ts';
import { schemaResources } from '../apply/schema-files.ts';
import { wholeNumber } from '../command-line/arguments.ts';
import { command, connectionOptions } from '../command-line/command.ts';
import { didYouMean } from '../command-line/nearest.ts';
import { remoteOptions, remoteWorker } from '../connect/remote.ts';
import { clientOptionsOf } from '../connecting/client.ts';
import { sqlOption, sqlServiceOf } from '../connecting/sql.ts';
import { operate } from '../operating/operate.ts';
import type { Context } from '../process/context.ts';
import { UsageMistake } from '../process/failure.ts';
import { registryOptions } from '../schemas/options.ts';
import { openRegistry } from '../schemas/registry.ts';
import { executionOptions, throttleOf } from './cluster/balance.ts';

export const apply = command({
  name: 'apply',
  details:
    'A path is a YAML file, or a folder of them. Nothing changes unless all are valid. See docs/deploy/apply.md.',
  positionals: 'PATH...',
  options: {
    'dry-run': { type: 'boolean', description: 'only show the difference' },
    prune: {
      type: 'string',
      multiple: true,
      value: 'KIND=PATTERN',
      description: 'delete what matches and is in no file; may be repeated',
    },
    wait: {
      type: 'string',
      value: 'SECONDS',
      description: 'wait so long for brokers, the registry, SQL and Connect to come up',
    },
    throttle: {
      ...executionOptions.throttle,
      description: `for new replicas: ${executionOptions.throttle.description}`,
    },
    registry: registryOptions.registry,
    ...sqlOption,
    url: { ...remoteOptions.url, description: `Connect: ${remoteOptions.url.description}` },
    ...connectionOptions,
  },
  examples: [
    'odradek apply resources.yaml --dry-run',
    "odradek apply kafka/ --prune 'topics=shop-*' --wait 600",
  ],
  run: async ({ options, positionals, context }) => {
    if (positionals.length === 0) throw new UsageMistake('no file given', 'odradek apply --help');
    const prune = (options.prune ?? []).map(scopeOf);
    const waitMs = wholeNumber('wait', options.wait ?? '0') * 1000;
    const bytesPerSecond = throttleOf(options.throttle);
    const declared = readResources(positionals, { mayDelete: prune.length > 0 });
    const resources = { ...declared, schemas: schemaResources(declared.schemas, options, context) };
    const needs = (kind: 'schemas' | 'connectors'): boolean =>
      declared[kind].length > 0 || prune.some((scope) => scope.kind === kind);
    const connection = clientOptionsOf(options);
    const registry = needs('schemas') ? openRegistry(options, context) : undefined;
    const askWorker = needs('connectors') ? remoteWorker(options) : undefined;
    await using client = new Client(connection);
    await operate(client.admin(), context, async (operation) => {
      const sql = () => sqlServiceOf(options);
      const how = { connection, prune, waitMs, bytesPerSecond, registry, sql, askWorker };
      const plan = await planApply(operation, resources, how);
      if (planText(plan) !== '') context.print(planText(plan));
      checkApply({ obstacles: plan.obstacles.map(withSuggestion) });
      if (plan.steps.length === 0) return context.print('Nothing to change.');
      if (options['dry-run'] === true) return context.print('Nothing was changed.');
      context.print('');
      await runAndTell(operation, plan, context);
    });
  },
});

async function runAndTell(
  operation: ClusterContext,
  plan: ApplyPlan,
  context: Context,
): Promise<void> {
  const { steps } = plan;
  let count = 0;
  const onEvent: ClusterContext['onEvent'] = (event) => {
    if (event.type === 'applied') count++;
    operation.onEvent(event);
  };
  try {
    await runApply({ ...operation, onEvent }, plan);
  } catch (error) {
    const lines = steps
      .slice(count)
      .map(({ title }, index) => `${index === 0 ? 'failed' : 'not applied'}: ${title}`);
    const summary = `Applied ${count} of ${steps.length} changes. Another run continues from there.`;
    context.printError([...lines, summary].join('\n'));
    throw error;
  }
  context.print(`Applied ${count} ${count === 1 ? 'change' : 'changes'}.`);
}

function planText({ steps, notes }: ApplyPlan): string {
  const lines = steps.flatMap(({ title, details = [], warnings = [] }) => [
    title,
    ...details.map((line) => `  ${line}`),
    ...warnings.map((line) => `  ! ${line}`),
  ]);
  return [...lines, ...notes].join('\n');
}

/** Only for a config that the cluster has refused, since other clusters may know more than ours. */
function withSuggestion(obstacle: Obstacle): Obstacle {
  const { config, reason } = obstacle;
  if (config === undefined || Object.hasOwn(topicConfigs, config)) return obstacle;
  return { ...obstacle, reason: reason + didYouMean(config, Object.keys(topicConfigs)) };
}

function scopeOf(text: string): PruneScope {
  const [, word = text, pattern = ''] = /^(.*?)=(.*)$/s.exec(text) ?? [];
  const kind = pruneKinds.find((each) => each === word);
  if (kind !== undefined && pattern !== '') return { kind, pattern };
  const meant = kind === undefined ? didYouMean(word, pruneKinds) : '';
  throw new UsageMistake(
    `--prune ${text}: must be KIND=PATTERN, such as 'topics=shop-*', for ${pruneKinds.join(', ')}${meant}`,
    'odradek apply --help',
  );
}
