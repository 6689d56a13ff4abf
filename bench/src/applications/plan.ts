/** Which loads, clients, sizes and measurements the cases on the command line select. */
import { type ApplicationLoad, applicationLoads, CLIENTS, type ClientName } from './loads.ts';

export const SIZES = ['one-node', 'three-nodes'] as const;
const MEASUREMENTS = ['fixed', 'sustained', 'counts'] as const;
export type Measurement = (typeof MEASUREMENTS)[number];

export interface Case {
  readonly load: ApplicationLoad;
  readonly client: ClientName;
  readonly size: (typeof SIZES)[number];
  readonly measurements: readonly Measurement[];
}

const LOADS = applicationLoads.map(({ name }) => name);
export const CASE_WORDS: readonly string[] = [...LOADS, ...CLIENTS, ...SIZES, ...MEASUREMENTS];

/** Each list of cases shares its brokers. Without a word of one kind, all of that kind are selected. */
export function planOf(words: readonly string[]): Case[][] {
  const chosen = <Name extends string>(names: readonly Name[]): readonly Name[] => {
    const named = names.filter((name) => words.includes(name));
    return named.length > 0 ? named : names;
  };
  const loads = applicationLoads.filter(({ name }) => chosen(LOADS).includes(name));
  const setups = chosen(SIZES).flatMap((size) =>
    loads
      .filter(({ condition }) => size === 'one-node' || condition === undefined)
      .flatMap((load) => chosen(CLIENTS).map((client) => ({ load, client, size })))
      .filter(({ load, client }) => load.clients.includes(client)),
  );
  const cases = setups.flatMap((setup) => {
    const wanted = chosen(MEASUREMENTS).filter((one) => words.includes(one) || isUsual(one, setup));
    const parts = Map.groupBy(wanted, (one) => one === 'counts').values();
    return [...parts].map((measurements) => ({ ...setup, measurements }));
  });
  const brokersOf = ({ size, load, measurements }: Case): string =>
    JSON.stringify([size, load.brokerProperties, measurements.includes('counts')]);
  return [...Map.groupBy(cases, brokersOf).values()];
}

/** Whether a measurement is made although it is not named. */
function isUsual(measurement: Measurement, setup: Omit<Case, 'measurements'>): boolean {
  const { load, client, size } = setup;
  if (load.isFixedOnly && measurement === 'sustained') return false;
  switch (measurement) {
    case 'fixed':
      return true;
    case 'sustained':
      // With other clients or three nodes, the rate of a small machine says little about the brokers.
      return client === 'franz-go' && size === 'one-node';
    case 'counts':
      return client === 'franz-go' && load.isCounted === true;
  }
}
