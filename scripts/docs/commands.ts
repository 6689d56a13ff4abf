/** Fills in the list of commands in `docs/reference/command-line.md`. */
import { commands } from '../../packages/cli/src/command-list.ts';

/** By a command's name, or by its first word. */
const guides: Readonly<Record<string, string>> = {
  iceberg: 'iceberg/README.md',
  apply: 'deploy/apply.md',
  backup: 'operate/backup.md',
  'cluster add-voter': 'operate/quorum.md',
  'cluster balance': 'operate/operations.md',
  'cluster can-stop': 'operate/operations.md',
  'cluster drain': 'operate/operations.md',
  'cluster remove-voter': 'operate/quorum.md',
  'cluster verify': 'operate/damaged-data.md',
  connect: 'connect/README.md',
  console: 'start/console.md',
  debug: 'operate/monitoring.md',
  doctor: 'operate/monitoring.md',
  kubernetes: 'deploy/kubernetes.md',
  mirror: 'connect/connectors/mirror.md',
  monitoring: 'operate/monitoring.md',
  quorum: 'operate/quorum.md',
  registry: 'schemas/server.md',
  restore: 'operate/backup.md',
  schemas: 'schemas/command-line.md',
  streams: 'streams/README.md',
};

export function withCommands(page: string): string {
  const rows = Object.entries(commands).map(([name, [summary]]) => {
    const guide = guides[name] ?? guides[name.split(' ')[0] ?? ''];
    return `| ${guide === undefined ? `\`${name}\`` : `[\`${name}\`](../${guide})`} | ${summary} |`;
  });
  const table = ['| command | what it does |', '|---|---|', ...rows].join('\n');
  const place = /(?<=<!-- commands -->\n)[^]*?(?=<!-- end -->)/;
  if (!place.test(page)) throw new Error('the page of commands lacks <!-- commands -->');
  return page.replace(place, () => `\n${table}\n\n`);
}
