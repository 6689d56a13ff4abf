/** Lists what would stop or differ if a node of Apache Kafka were started with Odradek. */
import { ConfigError } from '@odradek/broker';
import { NodeReport } from '@odradek/world/node';
import { command, connectionOptions, outputOptions } from '../command-line/command.ts';
import { withClient } from '../connecting/client.ts';
import { printable } from '../doctor/findings-text.ts';
import { type Survey, survey } from '../migration/survey.ts';
import { CommandFailure, UsageMistake } from '../process/failure.ts';
import { Progress } from '../process/progress.ts';
import { toldSettings } from '../starting/node-settings.ts';

export const migrateCheck = command({
  name: 'migrate check',
  positionals: 'SERVER.PROPERTIES',
  details:
    "It changes nothing. Run it on the node's machine, with its KAFKA_OPTS, as a super user of the " +
    'cluster. The exit status is 1 if something would stop, or cannot be checked.',
  options: { ...connectionOptions, ...outputOptions },
  examples: ['odradek migrate check /etc/kafka/server.properties --bootstrap-server kafka-1:9092'],
  run: async ({ options, positionals: [file, ...rest], context }) => {
    if (file === undefined || rest.length > 0)
      throw new UsageMistake("name one node's server.properties", 'odradek migrate check --help');
    const settings = settingsIn(file);
    const progress = new Progress();
    const onCheck = (check: string): void => progress.update(() => `checking ${check}`);
    const found = await withClient(options, (client) =>
      survey(client.admin(), settings, { signal: context.signal, onCheck }),
    ).finally(() => progress.end());
    const canMigrate =
      found.notChecked.length === 0 && found.differences.every(({ effect }) => effect !== 'stops');
    context.print(
      options.json === true
        ? JSON.stringify({ canMigrate, ...found }, null, 2)
        : linesOf(found, canMigrate).map(printable).join('\n'),
    );
    return canMigrate ? 0 : 1;
  },
});

function settingsIn(file: string): ReadonlyMap<string, string> {
  try {
    return toldSettings([], new NodeReport({ level: 'error' }), file);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw new CommandFailure(`Odradek would not start with ${file}: ${error.message}`);
  }
}

function linesOf({ differences, checked, notChecked }: Survey, canMigrate: boolean): string[] {
  const listed = (['stops', 'differs'] as const).flatMap((effect) =>
    differences
      .filter((each) => each.effect === effect)
      .flatMap(({ what, remedy }) => [`${effect.toUpperCase()}: ${what}`, `  - ${remedy}`, '']),
  );
  return [
    ...listed,
    ...Array.from(
      Map.groupBy(notChecked, ({ reason }) => reason),
      ([reason, all]) => `Could not check ${all.map(({ check }) => check).join(', ')}: ${reason}`,
    ),
    `Checked: ${checked.join(', ')}.`,
    canMigrate ? 'Nothing stops the migration of this node.' : 'Do not migrate this node yet.',
  ];
}
