/** `docs/reference/settings.md`: every setting, what it does, and whether it does so here. */
import { type Definition, defaultText, required, settingsByArea } from '@odradek/broker/settings';
import { pageOf } from './page.ts';

const changes = {
  'read-only': 'at start',
  'per-broker': 'any time, for each node',
  'cluster-wide': 'any time',
} as const;

export function settingsPage(): string {
  const areas = Object.entries(settingsByArea).map(([area, definitions]) => {
    const rows = Object.entries(definitions)
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, definition]) => row(name, definition));
    return [
      '',
      `## ${area}`,
      '',
      '| setting | type | default | can be set | what it does |',
      '|---|---|---|---|---|',
      ...rows,
    ].join('\n');
  });
  return pageOf(
    'Settings',
    'This page lists all settings of Apache Kafka 4.4.0, and those that Odradek adds. A setting without effect',
    'says so, with the reason. `odradek configs describe` shows the current values and their sources.',
    '`odradek configs alter` changes those marked "any time"; those marked "at start" need a restart.',
    ...areas,
  );
}

function row(name: string, definition: Definition): string {
  const { type, documentation, update, noEffect, valid } = definition;
  const text = definition.default === required ? '(must be given)' : defaultText(definition);
  const shown = text === null ? '' : text === '' ? '(empty)' : `\`${text}\``;
  const values = valid === undefined || valid.text === '' ? '' : ` Values: ${valid.text}.`;
  const effect = noEffect === undefined ? '' : ` **No effect here**: ${noEffect}.`;
  const what = `${documentation}${values}${effect}`.replaceAll('|', '\\|').replaceAll('\n', ' ');
  const cells = [`\`${name}\``, type.toLowerCase(), shown.replaceAll('|', '\\|'), changes[update]];
  return `| ${cells.join(' | ')} | ${what} |`;
}
