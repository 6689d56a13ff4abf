/** The contract of the journal's source. systemd writes the files. */
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { toJsonText } from '@odradek/connect';
import { sourceContract } from '@odradek/connect/testing';
import {
  readJson,
  rowInText,
  sourceNamed,
  startConverters,
} from '@odradek/connectors/testing/contracts';
import { scoreContract } from '../../harness/contracts.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import type { Score } from '../../harness/suite.ts';

const NO_SERVER = 'the journal is files, and has no connection';

export async function checkJournalContract(score: Score, writer: string): Promise<void> {
  await using registry = await startConverters();
  // Protobuf needs a struct, and an entry is a map.
  const { ProtobufConverter: _protobuf, ...converters } = registry.converters;
  const input = join(temporaryFolder('journal'), 'export');
  let directory = '';
  let count = 0;
  const contract = sourceContract({
    connector: sourceNamed('.JournaldSourceConnector'),
    converters,
    prepare() {
      directory = temporaryFolder('journal');
      return { directory };
    },
    write(_, rows) {
      const entries = rows.map(
        ({ json }) =>
          `__REALTIME_TIMESTAMP=${1.7e15 + ++count}\n__MONOTONIC_TIMESTAMP=${count}\n_BOOT_ID=${'a'.repeat(32)}\nMESSAGE=${json}\n\n`,
      );
      writeFileSync(input, entries.join(''));
      return runOrThrow(writer, ['-o', join(directory, 'test.journal'), input]);
    },
    fieldsOf: (value) => rowInText(readJson(toJsonText(value))['MESSAGE']),
    replace: () => rmSync(join(directory, 'test.journal')),
    describe: () => readdirSync(directory),
    exempt: {
      outage: NO_SERVER,
      status: NO_SERVER,
      validation: 'the task may run on another machine than the validation',
    },
  });
  await scoreContract(score, 'journal', contract);
}
