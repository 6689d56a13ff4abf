/** Transforms that decide where a record goes. */
import { DateFormat } from '../data/date-format.ts';
import { DataError } from '../data/errors.ts';
import { transform } from '../plugin/plugin.ts';
import { setting } from '../plugin/settings.ts';
import { PACKAGE } from './key-or-value.ts';

export const filter = transform({
  name: `${PACKAGE}.Filter`,
  summary:
    'Drops every record that it is applied to. Use a predicate to select the records to drop.',
  settings: {},
  create: () => () => null,
});

export const regexRouter = transform({
  name: `${PACKAGE}.RegexRouter`,
  summary: "Changes a record's topic name, using a regular expression and a replacement.",
  settings: {
    regex: setting.pattern('A regular expression that the whole topic name must match.'),
    replacement: setting.string(
      'The new topic name. $1 or ${name} refers to a capture group of `regex`.',
    ),
  },
  create: ({ regex, replacement }) => {
    const route = byTopic((topic) => {
      const matcher = regex.matcher(topic);
      if (!matcher.matches()) return topic;
      return replacement.replaceAll(
        /\$(\d)|\$\{(\w+)\}|\\(.)/g,
        (_, number?: string, name?: string, escaped?: string) =>
          escaped ?? matcher.group(name ?? Number(number)) ?? '',
      );
    });
    return (record) => ({ ...record, topic: route(record.topic) });
  },
});

export const timestampRouter = transform({
  name: `${PACKAGE}.TimestampRouter`,
  summary: "Adds the record's timestamp, formatted as a date, to the record's topic name.",
  settings: {
    'topic.format': setting.string(
      'The new topic name. `${topic}` is replaced by the original topic name, and `${timestamp}` by the formatted timestamp.',
      '${topic}-${timestamp}',
    ),
    'timestamp.format': setting.parsed((text) => new DateFormat(text, { onlyFormats: true }))(
      'The format of the date. `yyyy` is the calendar year. `YYYY` is the week-based year, which may already be the next year from 26 December on.',
      'yyyyMMdd',
    ),
  },
  create: (config) => (record) => {
    if (record.timestamp === undefined) throw new DataError('the record has no timestamp');
    const date = config['timestamp.format'].format(new Date(record.timestamp));
    const topic = config['topic.format'].replaceAll(/\$\{(topic|timestamp)\}/g, (_, name) =>
      name === 'topic' ? record.topic : date,
    );
    return { ...record, topic };
  },
});

/** Records in a row mostly have the same topic, so the last result is kept. */
export function byTopic<Result>(compute: (topic: string) => Result): (topic: string) => Result {
  let last: { readonly topic: string; readonly result: Result } | undefined;
  return (topic) => {
    if (last?.topic !== topic) last = { topic, result: compute(topic) };
    return last.result;
  };
}
