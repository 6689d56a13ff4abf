/** What the demo prints when its node runs: the addresses, and things to try. */
import type { RunningServer } from '@odradek/server';
import { asCalled } from '../process/shell-words.ts';

const QUERY =
  'SELECT country, count(*) AS orders, sum(totalCents) / 100 AS revenue FROM orders GROUP BY ALL ORDER BY revenue DESC';

export function welcome(server: RunningServer, takenPorts: readonly number[]): string {
  const { bootstrapServers, consoleUrl, registryUrl, connectUrl, sqlUrl } = server;
  const cluster = `--bootstrap-server ${bootstrapServers}`;
  const taken = `Free ports are used in place of those that are taken: ${takenPorts.join(', ')}.`;
  return asCalled(
    [
      ...(takenPorts.length > 0 ? [taken] : []),
      '',
      `  console   ${consoleUrl}`,
      `  broker    ${bootstrapServers}`,
      `  registry  ${registryUrl}`,
      `  Connect   ${connectUrl}`,
      `  SQL       ${sqlUrl}`,
      `  gateway   ${server.gatewayUrl}`,
      '',
      'Try:',
      '  1. See how records flow from topics to their readers:',
      `     ${consoleUrl}/#/flow`,
      '  2. Follow the orders, decoded with their Avro schema:',
      `     odradek consume orders ${cluster} --registry ${registryUrl}`,
      '  3. Look at the members and the lag of a consumer group:',
      `     odradek groups describe analytics ${cluster}`,
      '  4. Ask for the revenue by country:',
      `     odradek sql --url ${sqlUrl} '${QUERY}'`,
      '',
      'Ctrl-C stops the node and deletes its data.',
    ].join('\n'),
  );
}
