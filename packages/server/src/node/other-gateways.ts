/** What the gateways of a cluster's nodes must share, without a setting: their addresses, and the secret for tickets. */
import { randomBytes } from 'node:crypto';
import { parseServiceAddress, type ServiceHost } from '@odradek/broker';
import { type Admin, type BrokerDescription, Client } from '@odradek/client/any-world';
import { pause } from '@odradek/world/node';
import { checkedSecret } from '../services/gateway-settings.ts';

const SECRET = 'gateway.secret';
const LISTENER = 'gateway.listener';
const ASK_MS_MAX = 3000;
/** A node that has made up a secret at the same moment has written it by then, and the later one counts. */
const SETTLE_MS = 500;

export class OtherGateways {
  readonly #host: ServiceHost;
  readonly #signal: AbortSignal;
  /** By broker. A broker that does not answer keeps its last address, since its gateway may still run. */
  readonly #urls = new Map<number, string>();
  #madeUp: Promise<string> | undefined;

  constructor(host: ServiceHost, signal: AbortSignal) {
    this.#host = host;
    this.#signal = signal;
  }

  async urls(): Promise<string[]> {
    if (this.#host.brokerCount < 2 && this.#urls.size === 0) return [];
    await this.#withAdmin(async (admin) => {
      const { brokers } = await admin.describeCluster({ signal: this.#signal });
      for (const id of this.#urls.keys())
        if (!brokers.some((broker) => broker.id === id)) this.#urls.delete(id);
      await Promise.allSettled(brokers.map((broker) => this.#ask(admin, broker)));
    }).catch((error: unknown) =>
      this.#host.report.warn('cannot find the gateways of other nodes', { error: String(error) }),
    );
    return [...this.#urls.values()];
  }

  /** The first ticket makes one up, so a cluster without tickets has none. */
  async secret(): Promise<string> {
    const stored = (): string | undefined => checkedSecret(this.#host.liveSettings.get(SECRET));
    if (stored() !== undefined) this.#madeUp = undefined;
    const own = stored() ?? (await (this.#madeUp ??= this.#makeUp()));
    return stored() ?? own;
  }

  async #makeUp(): Promise<string> {
    const value = randomBytes(32).toString('base64url');
    const changes = [{ name: SECRET, operation: 'set', value }] as const;
    try {
      await this.#withAdmin((admin) =>
        admin.alterConfigs([{ type: 'broker', name: '', changes }], { signal: this.#signal }),
      );
      if (this.#host.brokerCount > 1) await pause(SETTLE_MS, this.#signal);
    } catch (error) {
      // A secured single node may have no login of its own, and needs nobody else to know the secret.
      if (this.#host.brokerCount < 2) return value;
      this.#madeUp = undefined;
      throw new Error(`cannot store ${SECRET} in the cluster: ${String(error)}`, { cause: error });
    }
    return value;
  }

  async #ask(admin: Admin, { id, host: advertised }: BrokerDescription): Promise<void> {
    const [described] = await admin.describeConfigs([{ type: 'broker', name: String(id) }], {
      keys: [LISTENER],
      signal: this.#signal,
    });
    const address = parseServiceAddress(described?.entries[0]?.value ?? '');
    if (address === undefined) return void this.#urls.delete(id);
    const host = ['', '0.0.0.0', '::'].includes(address.host) ? advertised : address.host;
    const name = host.includes(':') ? `[${host}]` : host;
    this.#urls.set(id, `${address.hasTls ? 'https' : 'http'}://${name}:${address.port}`);
  }

  async #withAdmin(task: (admin: Admin) => Promise<void>): Promise<void> {
    const { world, clientOptions } = this.#host;
    const limits = { callTimeoutMs: ASK_MS_MAX, connectTimeoutMs: ASK_MS_MAX };
    await using client = new Client(world, {
      ...clientOptions,
      ...limits,
      enableMetricsPush: false,
    });
    await task(client.admin());
  }
}
