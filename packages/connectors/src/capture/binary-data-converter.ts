/** For outboxes whose payloads are bytes already. The connector's other records need a format too. */
import { converter, parseConfig, setting, wrongType } from '@odradek/connect';
import { builtInPlugins } from '@odradek/connect/built-in';

const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter';

export const binaryDataConverter = converter({
  name: 'io.debezium.converters.BinaryDataConverter',
  aliases: ['io.debezium.converters.ByteArrayConverter'],
  summary: 'Writes bytes unchanged, and can write other values, such as heartbeats, as JSON.',
  settings: {
    'delegate.converter.type': setting.oneOf(JSON_CONVERTER)(
      'The converter for values that are not bytes. If this is not set, such values cause an error.',
      null,
    ),
    'delegate.converter.type.schemas.enable': setting.boolean(
      'The setting `schemas.enable` of the delegate converter.',
      true,
    ),
  },
  async create(config, part) {
    const plugin = builtInPlugins.find(({ name }) => name === config['delegate.converter.type']);
    const own = { 'schemas.enable': String(config['delegate.converter.type.schemas.enable']) };
    const delegate =
      plugin?.type === 'converter'
        ? await plugin.create(parseConfig(plugin.settings, own), part)
        : undefined;
    return {
      encode(value, schema, topic) {
        if (value === null || value instanceof Uint8Array) return value;
        if (delegate !== undefined) return delegate.encode(value, schema, topic);
        throw wrongType('bytes, since there is no delegate.converter.type', value);
      },
      decode: (bytes) => ({ value: bytes, schema: { type: 'bytes', optional: true } }),
    };
  },
});
