import { problemKind } from '@odradek/connect';

export const linesMissing = problemKind({
  code: 'file.lines-missing',
  severity: 'data-in-doubt',
  subject: 'file',
  meaning:
    'A log file was truncated, or a rotated log file was deleted, compressed or moved, possibly before its last lines were read.',
  advice:
    'If you use logrotate, set noolddir and delaycompress, and give rotated files names such as app.log.1. When you move log files, use cp -p.',
});

export const readAgain = problemKind({
  code: 'file.read-again',
  severity: 'data-in-doubt',
  meaning:
    'A file was moved or renamed. The source stores its offsets by path, so it reads the file again from the start.',
  advice:
    'When you move a file that has been read, choose a path that the connector\'s "file" setting does not match.',
});

export const partialLine = problemKind({
  code: 'file.partial-line',
  severity: 'data-in-doubt',
  subject: 'file',
  meaning:
    'The topic has a record with only part of a line, because an upload paused in the middle of that line.',
  advice: 'Upload each file under a temporary name and then rename it, or raise last.line.wait.ms.',
});

export const headerMissing = problemKind({
  code: 'file.header-missing',
  severity: 'data-in-doubt',
  meaning:
    'A CSV file appears to have no header, so its first data row may have been used as the column names.',
  advice: 'If the files have no header, list their column names in csv.columns.',
});

export const restUnread = problemKind({
  code: 'file.rest-unread',
  severity: 'stalled',
  subject: 'file',
  meaning:
    'The source has hit an error partway through a file, and cannot read the rest of that file. Because of `errors.tolerance=all`, the source continues with the other files.',
  advice: 'Correct the file, or remove it.',
});

export const notRead = problemKind({
  code: 'file.not-read',
  severity: 'remark',
  meaning:
    'Either no file matches the setting `file`, or the source skips some files. It reports this problem when it skips a subdirectory, a rotated or compressed file, or a file whose name is not UTF-8.',
  advice: 'Check the connector\'s "file" setting, which is a path on the worker\'s machine.',
});
