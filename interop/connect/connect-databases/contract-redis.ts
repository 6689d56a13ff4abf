/** The contracts of the Redis connectors. `redis-cli` writes and reads. */
import { toJsonText } from '@odradek/connect';
import { type Place, sinkContract, sourceContract, startRelay } from '@odradek/connect/testing';
import {
  readJson,
  rowInText,
  sinkNamed,
  sourceNamed,
  startConverters,
} from '@odradek/connectors/testing/contracts';
import { scoreContract } from '../../harness/contracts.ts';
import type { Score } from '../../harness/suite.ts';

const ADD_EACH = "for _, row in ipairs(ARGV) do redis.call('XADD', KEYS[1], '*', 'row', row) end";
/** In hex, since a value may be any bytes. */
const READ_ALL = `local lines = {}
for _, entry in ipairs(redis.call('XRANGE', KEYS[1], '-', '+')) do
  for at, part in ipairs(entry[2]) do
    entry[2][at] = part:gsub('.', function(c) return ('%02x'):format(c:byte()) end)
  end
  table.insert(lines, table.concat(entry[2], ','))
end
return lines`;

export async function checkRedisContracts(
  score: Score,
  port: number,
  cli: (...words: string[]) => Promise<string>,
): Promise<void> {
  using relay = await startRelay(port);
  await using registry = await startConverters();
  const access = ({ name }: Place) => ({
    'redis.uri': `redis://127.0.0.1:${relay.port}`,
    'redis.stream.name': name,
  });
  const shared = {
    converters: registry.converters,
    replace: ({ name }: Place) => cli('DEL', name),
    interrupt: relay.interrupt,
    describe: async () => (await cli('KEYS', '*')).split('\n').sort(),
  };
  const source = sourceContract({
    ...shared,
    connector: sourceNamed('.RedisStreamSourceConnector'),
    prepare: (place) => ({ ...access(place), topic: place.name }),
    write: ({ name }, rows) => cli('EVAL', ADD_EACH, '1', name, ...rows.map(({ json }) => json)),
    fieldsOf: (value) => rowInText(readJson(toJsonText(Object(value).body))['row']),
  });
  await scoreContract(score, 'redis source', source);
  const sink = sinkContract({
    ...shared,
    connector: sinkNamed('.RedisStreamSinkConnector'),
    prepare: access,
    async read({ name }) {
      const entries = (await cli('EVAL', READ_ALL, '1', name)).split('\n').filter(Boolean);
      return entries.map((entry) => {
        const pairs = entry.matchAll(/(\w+),(\w*)/g).map(([, hex = '', content = '']) => {
          const field = String(Buffer.from(hex, 'hex'));
          return [field, valueIn(field, Buffer.from(content, 'hex'))];
        });
        return Object.fromEntries(pairs);
      });
    },
  });
  await scoreContract(score, 'redis sink', sink);
}

function valueIn(field: string, content: Buffer): unknown {
  if (field === 'bytes_value') return content;
  if (field === 'date_value') return new Date(Number(String(content)));
  return field === 'string_value' ? String(content) : readJson(String(content));
}
