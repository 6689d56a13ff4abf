/** The brokers of older releases of Apache Kafka, whose jars Maven downloads once. */
import { join } from 'node:path';
import { cacheFolder, fillOnce, fingerprint } from './cache.ts';
import { copyDependencies } from './java.ts';

export type OlderKafka = '2.1' | '2.8' | '3.9' | '4.3';

export async function olderClassPath(release: OlderKafka): Promise<string> {
  const pom = join(import.meta.dirname, `../apache-kafka/${release}.xml`);
  const jars = cacheFolder(`kafka-${release}-${fingerprint(pom)}`);
  await fillOnce(jars, () => copyDependencies(pom, jars));
  return join(jars, '*');
}
