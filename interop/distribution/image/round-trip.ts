/** Produces and consumes with the tools of the image, as users do with `docker exec`. */
import assert from 'node:assert/strict';
import type { Container } from './sandbox.ts';

interface Trip {
  readonly bootstrap: string;
  readonly topic?: string;
  /** The lines of a client's properties. */
  readonly properties?: readonly string[];
}

export async function roundTrip(container: Container, trip: Trip): Promise<void> {
  await container.shell(`seq 20 | ${tool('producer', trip)}`);
  await assertRecords(container, trip);
}

/** That the records of `roundTrip` can be read. */
export async function assertRecords(container: Container, trip: Trip): Promise<void> {
  const options = '--from-beginning --max-messages 20 --timeout-ms 60000';
  const read = await container.shell(`${tool('consumer', trip)} ${options} | sort -n`);
  assert.equal(read, Array.from({ length: 20 }, (_, index) => `${index + 1}\n`).join(''));
}

export function login(mechanism: string, user: string, password: string): string[] {
  const module = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule';
  const entry = `org.apache.kafka.common.security.${module} required`;
  return [
    `sasl.mechanism=${mechanism}`,
    `sasl.jaas.config=${entry} username="${user}" password="${password}";`,
  ];
}

function tool(name: string, { bootstrap, topic = 'numbers', properties = [] }: Trip): string {
  const options = properties.map((line) => `--command-property '${line}'`).join(' ');
  return `/opt/kafka/bin/kafka-console-${name}.sh --bootstrap-server ${bootstrap} --topic ${topic} ${options}`;
}
