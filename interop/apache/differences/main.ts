/**
 * `npm run kafka-differences -- VERSION` lists what that release of Apache Kafka defines differently from
 * the one that Odradek follows. docs/internals/following-kafka.md says what to do with the list.
 */
import { APACHE_VERSION } from '../../harness/programs/cache.ts';
import { jarsOfRelease } from '../../harness/programs/java.ts';
import { differences, type Facts, factsOf } from './facts.ts';

async function read(version: string): Promise<Facts> {
  console.error(`reading Apache Kafka ${version}`);
  return factsOf(await jarsOfRelease(version));
}

const [version = '', ...others] = process.argv.slice(2);
if (!/^\d+\.\d+\.\d+$/.test(version) || others.length > 0) {
  console.error(
    `Name one release of Apache Kafka, as in: npm run kafka-differences -- ${APACHE_VERSION}`,
  );
  process.exit(2);
}
const lines = differences(await read(APACHE_VERSION), await read(version));
for (const line of lines) console.log(line);
console.error(`${lines.length} differences from ${APACHE_VERSION} to ${version}`);
