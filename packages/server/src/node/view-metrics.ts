/** Shows the metrics of views among those of a node. A scrape never starts the SQL service. */
import type { Broker } from '@odradek/broker';
import type { LaunchedSql } from '@odradek/sql/launcher';

export class NodeViewMetrics {
  /** Set when the service has been loaded. */
  service: LaunchedSql | undefined;
  #measured: Awaited<ReturnType<LaunchedSql['measure']>>;

  constructor({ config, insides: { metrics } }: Broker) {
    const hasViews = () => config.get('sql.has.views');
    metrics.add({
      name: 'odradek_sql_views_unknown',
      type: 'gauge',
      help: 'Is 1 if the cluster has views, and this node cannot tell how they are.',
      prepare: async () => {
        this.#measured = hasViews() ? await this.service?.measure() : undefined;
      },
      samples: () => (hasViews() ? [{ value: Number(this.#measured === undefined) }] : []),
    });
    metrics.addSource(() => this.#measured ?? []);
  }
}
