/** Settings fail closed, for sources and sinks alike. */
import { unknownToConnector } from '../../config/unknown-settings.ts';
import { configure } from '../../plugin/configure.ts';
import type { Definition } from './contract.ts';
import { duringOutage, type Scene } from './scene.ts';

const unsafeNames = ['rows.exclude.where', 'fields.mask.with', 'tls.pinned.key', 'login.password'];

export const settingChecks = {
  misspelt: {
    name: 'a misspelt setting is named',
    async run({ subject: { connector }, properties }) {
      const [unknown] = unknownToConnector(connector, properties);
      if (unknown !== undefined) throw new Error(unknown.message);
      for (const name of Object.keys(connector.settings)) {
        const misspelt = name.charAt(0) + name;
        if (unknownToConnector(connector, { [misspelt]: 'x' }).length === 0)
          throw new Error(
            `${misspelt} is not reported as a misspelling of ${name}: see otherSettings`,
          );
      }
    },
  },
  unsafe: {
    name: 'an unknown filter, mask or security setting is refused',
    async run({ subject: { connector } }) {
      for (const name of unsafeNames) {
        if (!unknownToConnector(connector, { [name]: 'x' }).some(({ isUnsafe }) => isUnsafe))
          throw new Error(
            `${name} would be ignored. Give the connector otherSettings, without a pattern that matches it`,
          );
      }
    },
  },
  validation: {
    name: 'validation tries the connection',
    needs: 'interrupt',
    async run(scene) {
      await demandValid(scene);
      await duringOutage(scene, async () => {
        if ((await faultsOf(scene)).length === 0)
          throw new Error('validate finds no fault while the system cannot be reached');
      });
    },
  },
} satisfies Record<string, Definition>;

export async function demandValid(scene: Scene): Promise<void> {
  const faults = await faultsOf(scene);
  if (faults.length > 0) throw new Error(`the properties are refused: ${faults.join('; ')}`);
}

/** As for a worker, an error is a fault too. */
async function faultsOf({ subject: { connector }, properties, place }: Scene): Promise<string[]> {
  const context = { properties, others: [], signal: place.signal };
  try {
    const faults = await connector.validate?.(configure(connector, properties), context);
    return Object.entries(faults ?? {}).map((fault) => fault.join(': '));
  } catch (error) {
    return [String(error)];
  }
}
