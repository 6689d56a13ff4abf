/** A Streams application that logs in with the file of a Java client, which `CLIENT_FILE` names. */
import { readFileSync } from 'node:fs';
import { serdes } from '@odradek/client';
import { clientSecurity } from '@odradek/client/properties';
import { KafkaStreams, StreamsBuilder } from '@odradek/streams';
import { parseProperties } from '@odradek/world/text';

const properties = parseProperties(readFileSync(process.env['CLIENT_FILE'] ?? '', 'utf8'));
const texts = { key: serdes.string, value: serdes.string };
const builder = new StreamsBuilder();
builder.stream('to-stream', texts).to('streamed', texts);

await new KafkaStreams(builder.build(), {
  ...clientSecurity(properties),
  applicationId: 'copy',
  bootstrapServers: properties.get('bootstrap.servers') ?? '',
  processingGuarantee: 'exactly_once_v2',
}).run();
