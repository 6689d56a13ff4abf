/**
 * What can be measured of this node, and its text for Prometheus.
 *
 * To add a metric, keep a plain number where the thing happens and say here how to read it:
 *
 * ```ts
 * broker.metrics.add({
 *   name: 'kafka_log_logcleanermanager_max_dirty_percent',
 *   type: 'gauge',
 *   help: 'How much of the dirtiest log could be compacted, in percent.',
 *   samples: () => [{ value: cleaner.maxDirtyPercent }],
 * });
 * ```
 *
 * `samples` runs when somebody looks, never before, so that counting costs an addition and nothing
 * else. Names are those that the Prometheus exporter for Java (its rules for Kafka 2.0 and newer)
 * makes of Kafka's own beans, so that dashboards made for Kafka show ours.
 * Spec: Prometheus text format 0.0.4.
 */

export type Labels = Readonly<Record<string, string | number>>;

export interface Sample {
  readonly value: number;
  readonly labels?: Labels;
  /** Of a summary: what belongs to it besides its quantiles. */
  readonly suffix?: '_sum' | '_count';
}

export interface MetricFamily {
  readonly name: string;
  /** The name of a counter ends in `_total`. */
  readonly type: 'counter' | 'gauge' | 'summary';
  readonly help: string;
  readonly samples: () => Iterable<Sample>;
  /** Awaited before a scrape, for values that other nodes have. It must not reject. */
  readonly prepare?: () => Promise<void>;
}

interface MetricLimits {
  /** For each family. */
  readonly seriesMax: number;
  readonly excludedPrefixes: readonly string[];
}

const noLimits: MetricLimits = { seriesMax: Infinity, excludedPrefixes: [] };

/** A piece of text is at least so long, unless it is the last: others get their turn in between. */
const PIECE_LENGTH = 32_768;

export class MetricRegistry {
  readonly #families = new Map<string, MetricFamily>();
  readonly #sources: (() => Iterable<MetricFamily>)[] = [];
  readonly #labels: Labels;
  readonly #limits: () => MetricLimits;
  #preparing: Promise<unknown> | undefined;

  /** `labels` are those of every sample. */
  constructor(labels: Labels = {}, limits = (): MetricLimits => noLimits) {
    this.#limits = limits;
    this.#labels = labels;
  }

  /** Answers a function that takes the family away again. A name can be taken once. */
  add(family: MetricFamily): () => void {
    const { name } = family;
    if (this.#families.has(name)) throw new Error(`metric ${name} is there already`);
    this.#families.set(name, family);
    return () => {
      if (this.#families.get(name) === family) this.#families.delete(name);
    };
  }

  addAll(families: Iterable<MetricFamily>): void {
    for (const family of families) this.add(family);
  }

  /** Families that come and go: asked for anew each time. Their names must be of no other. */
  addSource(source: () => Iterable<MetricFamily>): void {
    this.#sources.push(source);
  }

  /** Call it before `text` or `families`. Scrapes at the same time share the work. */
  async prepare(): Promise<void> {
    this.#preparing ??= Promise.all(
      [...this.#families.values()].flatMap((family) => family.prepare?.() ?? []),
    );
    await this.#preparing;
    this.#preparing = undefined;
  }

  /** The whole text, made while it is taken. A family without samples is left out. */
  *text(): Generator<string> {
    const common = inBraces(this.#labels).slice(1, -1);
    let piece = '';
    for (const family of this.families()) {
      let isFirst = true;
      for (const sample of family.samples()) {
        if (isFirst) piece += header(family);
        isFirst = false;
        piece += line(family.name, sample, common);
        if (piece.length < PIECE_LENGTH) continue;
        yield piece;
        piece = '';
      }
    }
    if (piece !== '') yield piece;
  }

  /** Within the limits. The last family names those that had more samples. */
  *families(): Generator<MetricFamily> {
    const { seriesMax, excludedPrefixes } = this.#limits();
    const truncated: Sample[] = [];
    for (const family of this.#all()) {
      if (excludedPrefixes.some((prefix) => family.name.startsWith(prefix))) continue;
      const samples = function* (): Generator<Sample> {
        let count = 0;
        for (const sample of family.samples()) {
          if (++count > seriesMax) break;
          yield sample;
        }
        if (count > seriesMax) truncated.push({ value: 1, labels: { metric: family.name } });
      };
      yield { ...family, samples };
    }
    const help = 'Metrics that have more series than metrics.series.max, and lack the others.';
    yield { name: 'odradek_metrics_truncated', type: 'gauge', help, samples: () => truncated };
  }

  *#all(): Generator<MetricFamily> {
    yield* this.#families.values();
    for (const source of this.#sources) yield* source();
  }
}

function header({ name, type, help }: MetricFamily): string {
  const words = help.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');
  return `# HELP ${name} ${words}\n# TYPE ${name} ${type}\n`;
}

function line(name: string, { value, labels = {}, suffix }: Sample, common: string): string {
  return `${name}${suffix ?? ''}${inBraces(labels, common)} ${number(value)}\n`;
}

/** `text` is what stands before them. */
function inBraces(labels: Labels, text = ''): string {
  for (const [name, value] of Object.entries(labels)) {
    text += `${text === '' ? '' : ','}${name}="${escaped(String(value))}"`;
  }
  return text === '' ? '' : `{${text}}`;
}

/** Names of clients may hold anything. */
function escaped(value: string): string {
  if (!/["\\\n]/.test(value)) return value;
  return value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
}

function number(value: number): string {
  if (Number.isFinite(value)) return String(value);
  if (Number.isNaN(value)) return 'NaN';
  return value > 0 ? '+Inf' : '-Inf';
}
