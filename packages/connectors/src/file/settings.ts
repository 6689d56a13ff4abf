import { ConfigError, type ConfigOf, setting } from '@odradek/connect';

export const sourceSettings = {
  file: setting.parsed(pathOf)('A file, a directory, or a glob such as `/var/log/**/*.log`.'),
  topic: setting.string('The topic to write to.'),
  mode: setting.oneOf('tail', 'spool')(
    'How the files are read. `tail` follows log files as they grow and are rotated, and `spool` reads files that are delivered complete.',
    null,
  ),
  format: setting.oneOf(
    'text',
    'csv',
    'ndjson',
  )(
    'The format of the files. With `csv`, each field is a string, or null if the field is empty.',
    'text',
  ),
  encoding: setting.parsed((text) => new TextDecoder(text).encoding)(
    'The character encoding of the files, such as `windows-1251` or `shift_jis`. By default, UTF-16 and UTF-8 are detected, and other lines are read as Windows-1252.',
    null,
  ),
  'csv.separator': setting.parsed(separatorOf)(
    'The field separator: one character, or `tab`. By default, the separator is detected from the header.',
    null,
  ),
  'csv.skip.rows': setting.int(
    'The number of lines to skip before the header, such as a title. If this is not set, a file that seems to start with a title is refused.',
    null,
  ),
  'csv.columns': setting.list('The names of the columns, for files without a header.', ''),
  'csv.trim': setting.boolean('Whether spaces around unquoted fields are removed.', false),
  'csv.quoted.empty': setting.oneOf('null', 'text')(
    'Whether a quoted empty field (`""`) is read as null or as an empty string.',
    'null',
  ),
  'last.line.wait.ms': setting.int(
    'How long a file must stay unchanged before a last line without a line ending is read. With -1, such a line is never read. The default is -1 for `tail`, and 5000 for `spool`.',
    null,
  ),
  'max.line.bytes': setting.positive(
    'The maximum size of a line or CSV row. A longer line or row is treated as an error.',
    1_048_576,
  ),
  'file.header': setting.string(
    'The name of a record header in which the path of the file is stored.',
    null,
  ),
  'batch.size': setting.positive('The maximum number of records in one batch.', 2000),
  'poll.interval.ms': setting.positive('How often to look for new lines and files.', 200),
};

export type SourceConfig = ConfigOf<typeof sourceSettings>;

function pathOf(text: string): string {
  if (text === '') throw new ConfigError('must not be empty');
  return text;
}

function separatorOf(text: string): string {
  if (/^(tab|\\t)$/i.test(text)) return '\t';
  if (/^[!#-~]$/.test(text)) return text;
  throw new ConfigError('must be one ASCII character, or "tab"');
}
