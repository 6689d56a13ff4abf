/** Syslog from `logger` and OpenSSL, and a journal that systemd writes. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { exampleSource, portOf, valuesOf } from '@odradek/connectors/testing';
import { eventually } from '@odradek/world/testing';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { run, runOrThrow } from '../../harness/programs/command.ts';
import { installed } from '../../harness/programs/servers.ts';
import type { Score } from '../../harness/suite.ts';
import { checkJournalContract } from './contract-journal.ts';

export async function checkSyslog(score: Score): Promise<void> {
  const logger = installed('logger');
  for (const flags of [
    '--udp --rfc3164',
    '--udp --rfc5424',
    '--tcp --rfc3164',
    '--tcp --rfc5424 --octet-count',
  ]) {
    await score.check(`logger ${flags}`, async () => {
      await using source = await exampleSource('logs#syslog', {
        'syslog.port': '0',
        'syslog.listener': flags.slice(2, 5),
      });
      await runOrThrow(logger, [
        ...`${flags} -n 127.0.0.1 -P ${await portOf(source)} -t shop --id=7 -p local1.err`.split(
          ' ',
        ),
        'zu spät: [1]',
      ]);
      assert.partialDeepStrictEqual(await valuesOf(source, 1), [
        { facility: 17, severity: 3, appName: 'shop', processId: '7', message: 'zu spät: [1]' },
      ]);
    });
  }
  await score.check("Python's SysLogHandler over TCP", async () => {
    await using source = await exampleSource('logs#syslog', { 'syslog.port': '0' });
    const program = `import logging.handlers as h, logging, socket
logging.root.addHandler(h.SysLogHandler(('127.0.0.1', ${await portOf(source)}), socktype=socket.SOCK_STREAM))
for n in range(200): logging.error(n)`;
    await runOrThrow(installed('python3'), ['-c', program]);
    assert.partialDeepStrictEqual(
      await valuesOf(source, 200),
      Array.from({ length: 200 }, (_, n) => ({ severity: 3, message: String(n) })),
    );
  });
  await score.check('syslog over TLS takes only senders with a certificate', async () => {
    const cwd = temporaryFolder('syslog');
    await runOrThrow(
      'openssl',
      'req -x509 -newkey ed25519 -nodes -subj /CN=test -keyout key -out cert'.split(' '),
      { cwd },
    );
    await using source = await exampleSource('logs#syslog', {
      'syslog.port': '0',
      'syslog.listener': 'TLS',
      'ssl.certificate.location': `${cwd}/cert`,
      'ssl.key.location': `${cwd}/key`,
      'ssl.ca.location': `${cwd}/cert`,
    });
    for (const [message, flags] of Object.entries({
      stranger: [],
      friend: ['-cert', 'cert', '-key', 'key'],
    })) {
      writeFileSync(`${cwd}/in`, `<13>${message}\n`);
      await run(
        'openssl',
        ['s_client', '-connect', `127.0.0.1:${await portOf(source)}`, ...flags],
        { cwd, stdinFile: `${cwd}/in` },
      );
    }
    assert.partialDeepStrictEqual(await valuesOf(source, 1), [{ message: 'friend' }]);
  });
}

export async function checkJournal(score: Score): Promise<void> {
  const writer = installed('systemd-journal-remote', '/lib/systemd');
  await checkJournalContract(score, writer);
  await score.check('the journal of one unit, across boots and a restart', async () => {
    const directory = temporaryFolder('journal');
    const entries = Array.from(
      { length: 60 },
      (_, n) =>
        `__REALTIME_TIMESTAMP=${1.7e15 + n}\n__MONOTONIC_TIMESTAMP=${n + 1}\n_BOOT_ID=${(n < 30 ? 'a' : 'b').repeat(32)}\n_SYSTEMD_UNIT=${n % 2 === 0 ? 'shop' : 'other'}.service\nMESSAGE=\u001b[1m${n}\n\n`,
    );
    writeFileSync(join(directory, 'export'), entries.join(''));
    await runOrThrow(writer, ['-o', join(directory, 'test.journal'), join(directory, 'export')]);
    await using source = await exampleSource('logs#journal', { directory });
    const values = await valuesOf(source, 3);
    source.commit();
    await source.restart();
    values.push(...(await valuesOf(source, 27)));
    assert.partialDeepStrictEqual(
      values,
      Array.from({ length: 30 }, (_, n) => new Map([['MESSAGE', `\u001b[1m${2 * n}`]])),
    );
  });
  await score.check('the journal from its end loses nothing while the task is down', async () => {
    const directory = temporaryFolder('journal');
    const log = async (n: number, unit: string): Promise<void> => {
      const entry = `__REALTIME_TIMESTAMP=${1.7e15 + n}\n__MONOTONIC_TIMESTAMP=${n}\n_BOOT_ID=${'a'.repeat(32)}\n_SYSTEMD_UNIT=${unit}.service\nMESSAGE=${n}\n\n`;
      writeFileSync(join(directory, 'export'), entry);
      await runOrThrow(writer, ['-o', join(directory, 'test.journal'), join(directory, 'export')]);
    };
    await log(1, 'shop');
    await using source = await exampleSource('logs#journal', { directory, start: 'latest' });
    await eventually(() => {
      source.commit();
      assert.equal(source.offsets.length, 1);
    });
    await source.stop();
    await log(2, 'shop');
    await log(3, 'other');
    await source.restart();
    assert.partialDeepStrictEqual(await valuesOf(source, 1), [new Map([['MESSAGE', '2']])]);
    source.commit();
    await source.restart({ units: 'other.service' });
    assert.partialDeepStrictEqual(await valuesOf(source, 1), [new Map([['MESSAGE', '3']])]);
  });
}
