/** Shows and controls the connectors of a cluster of workers. */
import { connectorPath, isAboutData, problemLine } from '@odradek/connect/remote';
import type { ConnectorStatus } from '@odradek/connect/worker';
import { connectorLeftovers } from '@odradek/operations/apply';
import { shellWord } from '@odradek/world/text';
import { command, outputOptions } from '../../command-line/command.ts';
import { remoteOptions, remoteWorker } from '../../connect/remote.ts';
import { UsageMistake } from '../../process/failure.ts';
import { show } from '../../process/output.ts';

export const connectList = command({
  name: 'connect list',
  options: { ...remoteOptions, ...outputOptions },
  examples: ['odradek connect list'],
  run: async ({ options, context }) => {
    const listed = await remoteWorker(options)<Record<string, { status: ConnectorStatus }>>(
      'GET /connectors?expand=status',
    );
    const all = Object.values(listed)
      .map(({ status }) => status)
      .sort((a, b) => a.name.localeCompare(b.name));
    const rows = all.map(({ name, type, connector, tasks }) => {
      const counts = [...Map.groupBy(tasks, stateOf)].map(
        ([state, own]) => `${own.length} ${state.toLowerCase()}`,
      );
      return [name, type, stateOf(connector), counts.join(', ') || 'none'];
    });
    show(context, options.json, all, { titles: ['CONNECTOR', 'TYPE', 'STATE', 'TASKS'], rows });
  },
});

export const connectStatus = command({
  name: 'connect status',
  positionals: 'CONNECTOR',
  options: { ...remoteOptions, ...outputOptions },
  examples: ['odradek connect status orders'],
  run: async ({ options, positionals: [name, ...rest], context }) => {
    if (name === undefined || rest.length > 0)
      throw new UsageMistake('name one connector', 'odradek connect list');
    const status = await remoteWorker(options)<ConnectorStatus>(
      `GET ${connectorPath(name)}/status`,
    );
    const parts = [
      { ...status.connector, part: 'connector' },
      ...status.tasks.map((task) => ({ ...task, part: `task ${task.id}` })),
    ];
    show(context, options.json, status, {
      titles: ['PART', 'STATE', 'WORKER'],
      rows: parts.map((each) => [each.part, stateOf(each), each.worker_id]),
    });
    if (options.json) return;
    for (const { part, state, trace, problems = [] } of parts) {
      // The trace of a running task has its problems already.
      const lines = state === 'RUNNING' ? [] : problems.map(problemLine);
      const text = [trace?.replace(/\n\s+at .*/g, '') ?? [], lines].flat().join('\n');
      if (text !== '') context.print(`\n${part}: ${text}`);
    }
    const lasting = parts
      .flatMap(({ problems = [] }) => problems)
      .filter(({ severity }) => isAboutData(severity))
      .map(({ code, subject }) => [name, code, subject].filter(Boolean).map(shellWord).join(' '));
    if (lasting.length === 0) return;
    const where = options.url === undefined ? '' : ` --url ${shellWord(options.url)}`;
    context.print(
      '\nA restart does not remove a problem about data. When you have dealt with one:',
    );
    for (const words of lasting) context.print(`  odradek connect acknowledge ${words}${where}`);
  },
});

export const connectAcknowledge = command({
  name: 'connect acknowledge',
  details:
    'Removes a problem about lost or doubtful data from the status, and repairs nothing. Without a subject, such as a table, it removes all problems with that code.',
  positionals: 'CONNECTOR CODE [SUBJECT]',
  options: remoteOptions,
  examples: ['odradek connect acknowledge orders sink.topic-recreated payments'],
  run: async ({ options, positionals: [name, code, subject, ...rest], context }) => {
    if (name === undefined || code === undefined || rest.length > 0)
      throw new UsageMistake('name a connector and a code', 'odradek connect acknowledge --help');
    const { subjects } = await remoteWorker(options)<{ subjects: string[] }>(
      `POST ${connectorPath(name)}/problems/acknowledge`,
      { code, subject },
    );
    for (const each of subjects) context.print(`Acknowledged ${`${code} ${each}`.trim()}.`);
  },
});

/** A running connector or task has a trace while something keeps it from its work. */
function stateOf({ state, trace }: ConnectorStatus['connector']): string {
  return state === 'RUNNING' && trace ? 'RUNNING with problems' : state;
}

export const connectPause = action('pause', 'Paused', (path) => `PUT ${path}/pause`);
export const connectResume = action('resume', 'Resumed', (path) => `PUT ${path}/resume`);
export const connectStop = action('stop', 'Stopped', (path) => `PUT ${path}/stop`);
export const connectRestart = action(
  'restart',
  'Restarted',
  (path) => `POST ${path}/restart?includeTasks=true`,
);
export const connectDelete = action('delete', 'Deleted', (path) => `DELETE ${path}`);

function action(verb: string, done: string, lineOf: (path: string) => string) {
  return command({
    name: `connect ${verb}`,
    positionals: 'CONNECTOR...',
    options: remoteOptions,
    examples: [`odradek connect ${verb} orders`],
    run: async ({ options, positionals, context }) => {
      if (positionals.length === 0)
        throw new UsageMistake('name a connector', 'odradek connect list');
      const ask = remoteWorker(options);
      for (const name of positionals) {
        const leftovers = verb === 'delete' ? await connectorLeftovers(ask, name) : '';
        await ask(lineOf(connectorPath(name)));
        context.print(`${done} ${name}.`);
        if (leftovers !== '') context.print(leftovers);
      }
    },
  });
}
