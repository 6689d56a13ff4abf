/** Fills in the tables of settings: between `<!-- settings: NAME -->` and `<!-- end -->`. */
import type { Plugin, Setting } from '@odradek/connect';
import { builtInPlugins } from '@odradek/connect/built-in';
import { connectors } from '@odradek/connectors';
import { linkSettings } from '@odradek/operations/links';
import { standaloneConsoleSettings } from '@odradek/server/standalone/console';
import { standaloneGatewaySettings } from '@odradek/server/standalone/gateway';
import { registrySettings } from '@odradek/server/standalone/registry';
import { standaloneSqlSettings } from '@odradek/server/standalone/sql';

const services = [
  { name: 'registry', settings: registrySettings },
  { name: 'console', settings: standaloneConsoleSettings },
  { name: 'sql-server', settings: standaloneSqlSettings },
  { name: 'gateway', settings: standaloneGatewaySettings },
  { name: 'link', settings: linkSettings },
];

const REFUSED_HEADING = [
  'Odradek refuses these settings of the corresponding Java plugin, unless they have the accepted value:',
  '',
  '| setting | accepted value | why, or what to do instead |',
  '|---|---|---|',
];

/** Instead of a name, a type stands for all built-in plugins of that type. */
export function withSettings(page: string): string {
  return page.replaceAll(
    /(<!-- settings: (\S+) -->\n)[^]*?(?=<!-- end -->)/g,
    (_, start: string, name: string) => {
      const plugin = [...connectors, ...services].find((each) => each.name === name);
      const lines = plugin === undefined ? sectionsOf(name) : tableOf(plugin);
      if (lines.length === 0)
        throw new Error(`a page asks for the settings of ${name}, which is no plugin`);
      return `${start}\n${lines.join('\n')}\n`;
    },
  );
}

function sectionsOf(type: string): string[] {
  return builtInPlugins
    .filter((plugin) => plugin.type === type && !plugin.name.endsWith('$Key'))
    .flatMap((plugin) => [
      `### ${plugin.name.replaceAll(/.*\.|\$Value/g, '')}`,
      '',
      `\`${plugin.name}\`: ${plugin.summary}`,
      '',
      ...tableOf(plugin),
    ]);
}

function tableOf({
  settings,
  unsupported = {},
}: Pick<Plugin, 'settings' | 'unsupported'>): string[] {
  const rows = Object.entries(settings).map(([name, setting]) => rowOf(name, setting));
  const refused = Array.from(
    Map.groupBy(Object.entries(unsupported), ([, refusal]) => refusalCells(refusal)),
    ([cells, entries]) => `| ${entries.map(([name]) => code(name)).join(', ')} | ${cells} |`,
  );
  return [
    ...(rows.length > 0 ? ['| setting | default | meaning |', '|---|---|---|', ...rows, ''] : []),
    ...(refused.length > 0 ? [...REFUSED_HEADING, ...refused, ''] : []),
  ];
}

function refusalCells(refusal: NonNullable<Plugin['unsupported']>[string]): string {
  if (typeof refusal === 'string') return `none | ${refusal}`;
  const [value = ''] = refusal.unless;
  return `${value === '' ? 'empty' : code(value)} | ${refusal.reason}`;
}

function rowOf(name: string, { default: fallback, documentation, choices }: Setting): string {
  const meaning =
    choices === undefined
      ? documentation
      : `${documentation} Values: ${choices.map(code).join(', ')}.`;
  const cells = [code(name), fallback === undefined ? 'required' : code(fallback ?? ''), meaning];
  return `| ${cells.map((cell) => cell.replaceAll('|', String.raw`\|`)).join(' | ')} |`;
}

function code(text: string): string {
  return text === '' ? '' : `\`${text}\``;
}
