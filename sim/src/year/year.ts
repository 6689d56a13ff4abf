/**
 * Three nodes over many days. Each day has some seconds of traffic, and then quiet hours that are
 * skipped. In each cycle one node is restarted and one is killed; the first runs throughout.
 */
import { Agreement } from '../checkers/agreement.ts';
import { Plateau } from '../checkers/plateau.ts';
import { filesOf } from '../checkers/stored-batches.ts';
import { Violation } from '../checkers/violation.ts';
import { Cluster } from '../cluster/cluster.ts';
import { Probes } from '../cluster/probes.ts';
import { printedLine } from '../engine/report.ts';
import { Simulation } from '../machine/simulation.ts';
import { Site } from '../operations/site.ts';
import { createTopic, produceBatch } from '../requests/questions.ts';
import { growsWithElections, measureMemory, measureResources } from './figures.ts';
import { found, untilInSync } from './founding.ts';
import { Residents } from './residents.ts';
import { DAY_MS, HOUR_MS, SETTLE_MS, settingsOf } from './settings.ts';
import { VISITS_A_DAY, visit } from './visitors.ts';
import { passLimits } from './volatile-counters.ts';

interface YearOptions {
  readonly seed: number;
  readonly dayCount: number;
  /** The days between restarts, and until records, offsets and transactional ids expire. */
  readonly cycleDays: number;
  /** The days between two counts of all objects. */
  readonly censusDays: number;
  /** The factor that still counts as level. */
  readonly growthMax: number;
  print(line: string): void;
}

/** How long the cluster runs after a skipped hour. */
const AWAKE_MS = 50;
/** The expired segment of this topic waits for a timer of more than 2³¹ ms. */
const LINGERING_TOPIC = 'lingering';
const LINGERING_MS = 26 * DAY_MS;
/** Far more than a day takes. */
const EVENTS_MAX = 2_000_000;
/** A killed node is fenced. */
const expectedTrouble = /^broker fenced$/;

export class Year {
  readonly #options: YearOptions;
  readonly #cluster: Cluster;
  readonly #site: Site;
  readonly #memory: Plateau;
  readonly #resources: Plateau;

  constructor(options: YearOptions) {
    const probes = new Probes();
    const settings = settingsOf(options.cycleDays * DAY_MS);
    this.#options = options;
    this.#memory = new Plateau(options.growthMax);
    this.#resources = new Plateau(options.growthMax);
    this.#cluster = new Cluster(new Simulation(options), { nodeCount: 3, settings, probes });
    this.#site = new Site(this.#cluster, probes);
  }

  /** Throws a `Violation`. */
  async run(): Promise<void> {
    const { dayCount, cycleDays, censusDays } = this.#options;
    await this.#play(() => found(this.#site, cycleDays * DAY_MS));
    await this.#play(() => this.#writeLingering());
    const residents = new Residents(this.#site);
    await this.#passLimits(residents);
    for (let day = 1; day <= dayCount; day++) {
      await this.#play(() => this.#live(day, residents));
      this.#resources.add(day / dayCount, measureResources(this.#cluster));
      if ((dayCount - day) % censusDays === 0) await this.#count(day);
    }
    await this.#play(() => residents.finish());
    const all = [...this.#memory.growing(), ...this.#resources.growing()];
    const growing = all.filter((line) => !growsWithElections.test(line));
    for (const line of all)
      if (!growing.includes(line)) this.#options.print(`as expected, ${line}`);
    if (growing.length > 0)
      throw new Violation('what is kept levels off', ['', ...growing].join('\n  '));
    const counts = [
      `${residents.recordCount} checked records`,
      `${dayCount * VISITS_A_DAY} short-lived clients`,
      `${this.#cluster.nodes.map(({ lifeCount }) => lifeCount - 2).join(', ')} restarts`,
      `${this.#cluster.simulation.trace.count} events`,
      `${this.#memory.count} figures of memory and ${this.#resources.count} of timers and files`,
    ];
    this.#options.print(`passed: ${counts.join('; ')}`);
  }

  async #writeLingering(): Promise<void> {
    const asker = this.#site.connect();
    const configs = { 'file.delete.delay.ms': `${LINGERING_MS}`, 'retention.ms': '1' };
    await createTopic(asker, { name: LINGERING_TOPIC, partitionCount: 1, configs });
    await this.#site.sleep(SETTLE_MS);
    const origins = [{ producer: LINGERING_TOPIC, number: 0 }];
    await produceBatch(
      asker,
      { topic: LINGERING_TOPIC, partition: 0 },
      origins,
      this.#site.timestamp,
    );
    asker.close();
  }

  async #passLimits(residents: Residents): Promise<void> {
    await this.#play(async () => {
      await residents.work();
      // The nodes forget the producer, and then accept any sequence number from it.
      await this.#rest(DAY_MS + 2 * HOUR_MS);
    });
    const work = async (): Promise<void> => {
      await residents.work();
      // The youngest session needs as many fetches as the oldest has had.
      await this.#site.sleep(60_000);
    };
    await passLimits(() => this.#play(work));
    await this.#play(() => residents.examine(0));
  }

  async #live(day: number, residents: Residents): Promise<void> {
    const { cycleDays } = this.#options;
    const endMs = this.#site.nowMs + DAY_MS;
    this.#setClocks();
    await Promise.all([residents.work(), visit(this.#cluster, day - 1)]);
    await this.#rest(DAY_MS / 2);
    this.#check();
    if (day % cycleDays === 0) await this.#restart(2, 'clean');
    if ((day + (cycleDays >> 1)) % cycleDays === 0) await this.#restart(3, 'kill');
    // Just before retention may delete them.
    await residents.examine(cycleDays - 1);
    await this.#rest(endMs - this.#site.nowMs);
    this.#check();
  }

  /** As a time service does. Otherwise they would drift apart by hours, and records be refused. */
  #setClocks(): void {
    const { nodes, clients } = this.#cluster;
    for (const { skew } of [...nodes.map(({ machine }) => machine), ...clients])
      skew.offsetMs = -skew.drift * this.#site.nowMs;
  }

  async #restart(id: number, how: 'clean' | 'kill'): Promise<void> {
    const node = this.#cluster.node(id);
    await this.#site.stop(node, how);
    await this.#site.sleep(SETTLE_MS);
    this.#site.start(node);
    await this.#site.untilUp([node]);
    await untilInSync(this.#site);
    // It would grow.
    this.#site.history.length = 0;
  }

  async #rest(ms: number): Promise<void> {
    const { scheduler } = this.#cluster.simulation;
    const endMs = scheduler.nowMs + ms;
    await this.#site.sleep(SETTLE_MS);
    while (scheduler.nowMs < endMs) {
      scheduler.skip(Math.min(HOUR_MS, endMs - scheduler.nowMs));
      await this.#site.sleep(AWAKE_MS);
    }
  }

  #check(): void {
    const { unexpectedStop, nodes } = this.#cluster;
    if (unexpectedStop !== undefined) throw unexpectedStop;
    new Agreement(nodes).look();
    for (const { name, lines } of nodes) {
      for (const { level, message, fields } of lines) {
        if (level === 'info' || level === 'debug' || expectedTrouble.test(message)) continue;
        throw new Violation(
          'a healthy node does not warn',
          `${name} ${printedLine(level, message, fields)}`,
        );
      }
    }
    const files = filesOf(this.#cluster.node(1).machine.drive.image, `${LINGERING_TOPIC}-0`);
    const isThere = files.keys().some((path) => path.endsWith('.log.deleted'));
    const lateMs = this.#site.nowMs - LINGERING_MS;
    if (isThere ? lateMs > DAY_MS : lateMs < -HOUR_MS)
      throw new Violation(
        'long timers are on time',
        `${LINGERING_TOPIC} at ${this.#site.nowMs} ms`,
      );
  }

  async #count(day: number): Promise<void> {
    const memory = await measureMemory(this.#cluster);
    this.#memory.add(day / this.#options.dayCount, memory);
    const figures = measureResources(this.#cluster).set('objects', memory.get('objects') ?? 0);
    const internal = [...figures].flatMap(([name, bytes]) => {
      const topic = /^bytes of (__.*) on node1$/.exec(name)?.[1];
      return topic === undefined ? [] : `${topic} ${Math.round(bytes / 1000)}`;
    });
    const counts = ['objects', 'timers', 'open files'].map(
      (name) => `${figures.get(name)} ${name}`,
    );
    this.#options.print(
      `day ${day}: ${counts.join(', ')}; kB on node1: ${internal.sort().join(', ')}`,
    );
  }

  #play(task: () => Promise<void>): Promise<void> {
    return this.#cluster.simulation.play(task, { eventsMax: EVENTS_MAX });
  }
}
