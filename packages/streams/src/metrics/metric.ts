/** Metrics with the groups, names and tags of Kafka Streams (KIP-444), and their text for Prometheus. */

export interface StreamsMetric {
  /** For example `stream-task-metrics`. */
  readonly group: string;
  /** For example `process-total`. */
  readonly name: string;
  readonly tags: Readonly<Record<string, string>>;
  readonly type: 'counter' | 'gauge';
  readonly value: number;
}

/** For example `kafka.stream.task.process.total`. */
export function dottedName({ group, name }: StreamsMetric): string {
  return `kafka-${group.replace(/-metrics$/, '')}-${name}`.replaceAll('-', '.');
}

/** The text exposition format, with names such as `kafka_stream_task_process_total`. */
export function prometheusText(metrics: readonly StreamsMetric[]): string {
  let text = '';
  for (const [dotted, family] of Map.groupBy(metrics, dottedName)) {
    const name = dotted.replaceAll('.', '_');
    text += `# TYPE ${name} ${family[0]?.type}\n`;
    for (const { tags, value } of family)
      text += `${name}{${Object.entries(tags).map(label).join()}} ${value}\n`;
  }
  return text;
}

function label([name, value]: readonly [string, string]): string {
  return `${name.replaceAll('-', '_')}="${value.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n')}"`;
}
