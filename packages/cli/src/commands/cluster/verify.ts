/**
 * Reads the committed records of all replicas once, checks and compares them. The exit status is 1 if
 * a replica is damaged, differs, or could not be read, or if a group is beyond the end of a log.
 */
import { Progress } from '@odradek/operations/context';
import { verifyTopics } from '@odradek/operations/verify';
import { command, connectionOptions, outputOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { operationContextOf, progressText } from '../../operating/operate.ts';
import { verifyGroupOffsets } from '../../verify/group-offsets.ts';

export const clusterVerify = command({
  name: 'cluster verify',
  positionals: '[TOPIC…]',
  options: { ...connectionOptions, ...outputOptions },
  examples: ['odradek cluster verify', 'odradek cluster verify orders --json'],
  run: ({ options, positionals, context }) =>
    withClient(options, async (client) => {
      const { signal } = context;
      const admin = client.admin();
      const names = positionals.length > 0 ? positionals : undefined;
      const topics = await admin.describeTopics(names, { signal });
      const groups = await verifyGroupOffsets(admin, names, signal);
      const operation = { ...operationContextOf(context), admin };
      const total = topics.flatMap(({ partitions }) => partitions).length;
      const progress = new Progress(operation, total, 'checked');
      const problems: { partition: string; problem: string }[] = [];
      for await (const { partition, text } of verifyTopics(operation, topics, progress)) {
        problems.push({ partition, problem: text });
        if (options.json !== true) context.print(`${partition}: ${text}`);
      }
      const { partitions, bytes } = progress;
      const verdict =
        problems.length === 0
          ? 'all replicas agree'
          : 'see docs/operate/damaged-data.md for the next step';
      context.print(
        options.json === true
          ? JSON.stringify({ partitions, bytes, problems, groups }, null, 2)
          : [`checked ${progressText(progress)}: ${verdict}`, ...groups].join('\n'),
      );
      return problems.length + groups.length === 0 ? 0 : 1;
    }),
});
