import assert from 'node:assert/strict';
import { chmodSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { suite } from 'node:test';
import { type Disk, DiskError, type DiskFile, MemoryDisk, type OpenOptions } from '@odradek/world';
import { nodeWorld } from '@odradek/world/node';
import { AuditFile } from './audit-file.ts';
import { type AuditLine, auditLine } from './audit-line.ts';

const path = '/logs/audit.log';

function lineOf(number: number): AuditLine {
  return auditLine(1, 0, { event: 'audit', detail: { number } });
}

const lineBytes = lineOf(0).bytes.length;

function fileOf(disk: Disk, { linesMax = 1000, countMax = 3 } = {}): AuditFile {
  const file = new AuditFile(disk, { path, bytesMax: linesMax * lineBytes, countMax });
  file.open();
  return file;
}

async function writeAll(file: AuditFile, lines: readonly AuditLine[]): Promise<void> {
  for (let at = 0; at < lines.length;) at += await file.write(lines.slice(at));
}

function numbersIn(disk: Disk, name: string): number[] | undefined {
  const text = disk.readFile(name);
  if (text === undefined) return undefined;
  return Buffer.from(text)
    .toString()
    .split('\n')
    .filter((each) => each !== '')
    .map((each) => (JSON.parse(each) as { detail: { number: number } }).detail.number);
}

/** Writes fail while it is full, and leave half of what was to be written. */
class FullDisk extends MemoryDisk {
  isFull = false;

  override open(name: string, options: OpenOptions): DiskFile {
    const file = super.open(name, options);
    const write = file.write.bind(file);
    file.write = (chunks, position) => {
      if (!this.isFull) return write(chunks, position);
      const [first = new Uint8Array(0)] = chunks;
      file.writeNow([first.subarray(0, first.length / 2)], position);
      return Promise.reject(new DiskError('ENOSPC', name, 'write'));
    };
    return file;
  }
}

suite('the audit log file', () => {
  test('is rotated when it is full, and a limited number is kept', async () => {
    const disk = new MemoryDisk();
    const file = fileOf(disk, { linesMax: 2, countMax: 3 });
    await writeAll(
      file,
      [0, 1, 2, 3, 4, 5, 6].map((number) => lineOf(number)),
    );
    await file.close();
    assert.deepEqual(numbersIn(disk, path), [6]);
    assert.deepEqual(numbersIn(disk, `${path}.1`), [4, 5]);
    assert.deepEqual(numbersIn(disk, `${path}.2`), [2, 3]);
    assert.equal(disk.status(`${path}.3`), undefined);
  });

  test('is replaced when it is full if only one is allowed', async () => {
    const disk = new MemoryDisk();
    const file = fileOf(disk, { linesMax: 2, countMax: 1 });
    await writeAll(
      file,
      [0, 1, 2].map((number) => lineOf(number)),
    );
    assert.deepEqual(numbersIn(disk, path), [2]);
    assert.equal(disk.list('/logs').length, 1);
  });

  test('is continued after a restart, also after an incomplete line', async () => {
    const disk = new MemoryDisk();
    const first = fileOf(disk);
    await writeAll(first, [lineOf(0)]);
    await first.close();
    const torn = disk.open(path, {});
    torn.writeNow([Buffer.from('{"time":"20')], torn.size());
    torn.close();
    const second = fileOf(disk);
    await writeAll(second, [lineOf(1)]);
    await second.close();
    const lines = Buffer.from(disk.readFile(path) ?? []).toString();
    assert.equal(lines, `${lineOf(0).bytes}{"time":"20\n${lineOf(1).bytes}`);
  });

  test('has neither incomplete nor duplicate lines after the disk was full', async () => {
    const disk = new FullDisk();
    const file = fileOf(disk);
    await writeAll(file, [lineOf(0)]);
    disk.isFull = true;
    await assert.rejects(file.write([lineOf(1), lineOf(2)]), { code: 'ENOSPC' });
    disk.isFull = false;
    await writeAll(file, [lineOf(1), lineOf(2)]);
    assert.deepEqual(numbersIn(disk, path), [0, 1, 2]);
  });

  test('reports an unusable path at once', () => {
    const disk = new MemoryDisk();
    disk.makeDirectory(path);
    assert.throws(() => fileOf(disk), { code: 'EISDIR' });
  });
});

test('the audit log file is readable only by the node’s user, whatever its mode was before', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-audit-'));
  try {
    const options = { bytesMax: 2 * lineBytes, countMax: 2 };
    for (const name of ['new.log', 'old.log']) {
      const place = join(directory, name);
      if (name === 'old.log') {
        writeFileSync(place, '');
        chmodSync(place, 0o666);
      }
      const file = new AuditFile(nodeWorld().disk, { path: place, ...options });
      file.open();
      await writeAll(
        file,
        [0, 1, 2].map((number) => lineOf(number)),
      );
      await file.close();
      for (const each of [place, `${place}.1`]) assert.equal(statSync(each).mode & 0o777, 0o600);
    }
  } finally {
    rmSync(directory, { recursive: true });
  }
});
