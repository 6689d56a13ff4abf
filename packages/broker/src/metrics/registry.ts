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
 * else. If it throws, the family is left out. Names are those that the Prometheus exporter for Java (its rules for Kafka 2.0 and newer)
 * makes of Kafka's own beans, so that dashboards made for Kafka show ours.
 */

import type { Sampler } from '@odradek/world';
import {
  headerText,
  type Labels,
  labelsText,
  type Sample,
  sampleText,
} from '@odradek/world/text/prometheus';

export type { Labels, Sample };

export interface MetricFamily {
  readonly name: string;
  /** The name of a counter ends in `_total`. */
  readonly type: 'counter' | 'gauge' | 'summary';
  readonly help: string;
  readonly samples: () => Iterable<Sample>;
  /** Awaited before a scrape, for values that other nodes have. */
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
  readonly #sampler: Sampler;
  readonly #labels: Labels;
  readonly #limits: () => MetricLimits;
  #preparing: Promise<unknown> | undefined;

  /** `labels` are those of every sample. */
  constructor(sampler: Sampler, labels: Labels = {}, limits = (): MetricLimits => noLimits) {
    this.#sampler = sampler;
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

  /** Whatever the limits are. */
  *named(names: ReadonlySet<string>): Generator<MetricFamily> {
    for (const family of this.#all()) if (names.has(family.name)) yield family;
  }

  /** Call it before `text` or `families`. Scrapes at the same time share the work. */
  async prepare(): Promise<void> {
    this.#preparing ??= Promise.all(
      [...this.#families.values()].flatMap(({ name, prepare }) =>
        prepare === undefined ? [] : this.#sampler.takeLater(name, prepare),
      ),
    );
    await this.#preparing;
    this.#preparing = undefined;
  }

  /** The whole text, made while it is taken. A family without samples is left out. */
  *text(): Generator<string> {
    const common = labelsText(this.#labels);
    let piece = '';
    for (const family of this.families()) {
      let isFirst = true;
      for (const sample of family.samples()) {
        if (isFirst) piece += headerText(family.name, family.type, family.help);
        isFirst = false;
        piece += sampleText(family.name, sample, common);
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
    const help =
      'Metrics that have more series than metrics.series.max allows. The series beyond that limit are left out.';
    yield { name: 'odradek_metrics_truncated', type: 'gauge', help, samples: () => truncated };
  }

  *#all(): Generator<MetricFamily> {
    const sampler = this.#sampler;
    const ofSources = this.#sources.map((source) => sampler.takeEach('a list of metrics', source));
    for (const families of [this.#families.values(), ...ofSources])
      for (const family of families)
        yield { ...family, samples: () => sampler.takeEach(family.name, family.samples) };
  }
}
