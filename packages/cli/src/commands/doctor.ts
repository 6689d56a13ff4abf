/** Says what is wrong with a cluster, and what to do about it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type DiagnoseOptions, type Diagnosis, diagnose, GroupWatch } from '@odradek/monitoring';
import { command, connectionOptions, outputOptions } from '../command-line/command.ts';
import { settingsOf, withClient } from '../connecting/client.ts';
import { sqlOption, sqlServiceOf } from '../connecting/sql.ts';
import { findingLines, printable } from '../doctor/findings-text.ts';
import type { Context } from '../process/context.ts';
import { UsageMistake } from '../process/failure.ts';
import { Progress } from '../process/progress.ts';
import type { RegistryChoice } from '../schemas/registry.ts';

const LOOK_EVERY_MS = 2000;
const REGISTRY_MS = 3000;

export const doctor = command({
  name: 'doctor',
  details:
    'It changes nothing. The exit status is 1 if it finds a problem, or cannot make a check. ' +
    'It prints findings at once, and then watches groups that may be stuck until they commit.',
  options: {
    ...connectionOptions,
    ...outputOptions,
    watch: {
      type: 'string',
      value: 'SECONDS',
      description: 'how long every group with lag gets to commit; 0 does not wait',
    },
    registry: {
      type: 'string',
      value: 'URL',
      description: 'a schema registry to check (default: schema.registry.url)',
    },
    ...sqlOption,
  },
  examples: ['odradek doctor', 'odradek doctor --watch 60 --json'],
  run: async ({ options, context }) => {
    const { print, signal } = context;
    const seconds = Number(options.watch ?? 0);
    if (!(seconds >= 0 && seconds <= 3600))
      throw new UsageMistake(`--watch ${options.watch}: seconds from 0 to 3600`);
    const watch = new GroupWatch({ watchMs: seconds * 1000 });
    const views = async (until: AbortSignal) => (await sqlServiceOf(options)).views(until);
    const how = { watch, signal, views, registry: await registryOf(options, context) };
    const progress = new Progress();
    const printed = new Map<string, number>();
    const printNew = ({ findings }: Diagnosis): void => {
      progress.end();
      for (const finding of options.json === true ? [] : findings) {
        // More may have turned up while groups were watched.
        if (finding.affectedCount <= (printed.get(finding.problem) ?? 0)) continue;
        if (printed.has(finding.problem))
          print('This finding has grown while groups were watched:');
        print(findingLines(finding, options).join('\n'));
        printed.set(finding.problem, finding.affectedCount);
      }
    };
    const diagnosis = await withClient(options, async (client) => {
      progress.update(() => (seconds > 0 ? `watching groups for ${seconds} s` : 'checking'));
      let last = await diagnose(client.admin(), how);
      let open = options.watch === undefined ? last.undecided : [];
      while (open.length > 0) {
        printNew({ ...last, findings: last.findings.filter(isFinal) });
        progress.update(() => printable(`waiting for a commit of ${open.slice(0, 3).join(', ')}`));
        await sleep(LOOK_EVERY_MS, undefined, { signal });
        last = await diagnose(client.admin(), how);
        open = [...new Set(open).intersection(new Set(last.undecided))];
      }
      return last;
    }).finally(() => progress.end());
    printNew(diagnosis);
    print(options.json === true ? JSON.stringify(diagnosis, null, 2) : summaryOf(diagnosis));
    return diagnosis.findings.length + diagnosis.notChecked.length === 0 ? 0 : 1;
  },
});

/** The others may get more groups while some are watched. */
function isFinal({ problem }: Diagnosis['findings'][number]): boolean {
  return ![
    'GroupStuck',
    'GroupHasNoOffset',
    'GroupBehind',
    'StreamsNotReady',
    'ViewBehind',
  ].includes(problem);
}

async function registryOf(
  choice: RegistryChoice,
  context: Context,
): Promise<DiagnoseOptions['registry']> {
  const url = choice.registry ?? settingsOf(choice).get('schema.registry.url');
  if (url === undefined) return undefined;
  const { openRegistry } = await import('../schemas/registry.ts');
  const registry = openRegistry(choice, context, { retries: 0, requestTimeoutMs: REGISTRY_MS });
  return {
    url: url.replaceAll(/\/\/[^/,]*@/g, '//'),
    ask: () => registry.subjects({ prefix: '_' }),
  };
}

function summaryOf({ findings, checked, notChecked, undecided, remarks }: Diagnosis): string {
  const isWell = [findings, notChecked, undecided, remarks].every(({ length }) => length === 0);
  return [
    ...Array.from(
      Map.groupBy(notChecked, ({ reason }) => reason),
      ([reason, all]) => `Could not check ${all.map(({ check }) => check).join(', ')}: ${reason}`,
    ),
    ...(undecided.length > 0 ? [`Not watched, and possibly stuck: ${undecided.join(', ')}`] : []),
    ...remarks,
    `${isWell ? 'Nothing is wrong with' : 'Checked'}: ${checked.join(', ') || 'nothing'}.`,
  ]
    .map(printable)
    .join('\n');
}
