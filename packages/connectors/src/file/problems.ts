import { problemKind } from '@odradek/connect';

export const linesMissing = problemKind({
  code: 'file.lines-missing',
  severity: 'data-in-doubt',
  subject: 'file',
  meaning:
    'A log was truncated, or a rotated file was deleted, compressed or moved, possibly before its last lines were read.',
  advice:
    'With logrotate, use noolddir, delaycompress and names such as app.log.1. Move logs with cp -p.',
});

export const readAgain = problemKind({
  code: 'file.read-again',
  severity: 'data-in-doubt',
  meaning: 'A file has a new path, and is read from its start, since offsets belong to paths.',
  advice: 'Move files that were read only to paths that the setting file does not match.',
});

export const partialLine = problemKind({
  code: 'file.partial-line',
  severity: 'data-in-doubt',
  subject: 'file',
  meaning:
    'The topic has a record with only part of a line, because an upload paused in the middle of that line.',
  advice: 'Let files be uploaded under another name and then renamed, or raise last.line.wait.ms.',
});

export const headerMissing = problemKind({
  code: 'file.header-missing',
  severity: 'data-in-doubt',
  meaning: 'A CSV file may have no header, so that its first row was taken for the column names.',
  advice: 'Read files without a header with csv.columns.',
});

export const restUnread = problemKind({
  code: 'file.rest-unread',
  severity: 'stalled',
  subject: 'file',
  meaning:
    'A file cannot be read beyond some point. Because of `errors.tolerance=all`, the source continues with the other files.',
  advice: 'Correct the file, or remove it.',
});

export const notRead = problemKind({
  code: 'file.not-read',
  severity: 'remark',
  meaning:
    'No file matches, or something is left out: a subdirectory, a rotated or compressed file, or a name that is not UTF-8.',
  advice: 'Check the setting file, which is a path on the machine of the worker.',
});
