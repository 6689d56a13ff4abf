/** Counts pages as they are viewed, and the rest when a visit has ended. Clicks are keyed by visitor. */
import { serdes } from '@odradek/client';
import { SessionWindows, StreamsBuilder, type Topology } from '@odradek/streams';

interface Visit {
  /** The first different ones. */
  readonly products: readonly string[];
  readonly steps: readonly string[];
}

export const clicks = { key: serdes.string, value: serdes.string };

export const GAP_MS = 30 * 60_000;
/** A crawler would otherwise give millions of pairs. */
export const PRODUCTS_MAX = 10;
/** The pages that are steps of the funnel. All others count as products. */
export const funnel = ['/cart', '/checkout', '/thanks'];
export const stores = ['pages', 'funnel', 'also-viewed'];

export function clickstreamTopology(): Topology {
  const builder = new StreamsBuilder();
  const all = builder.stream('clickstream.clicks', clicks);
  const pages = all.filter((page) => page !== null);
  pages.groupBy((page) => page, { ...clicks, name: 'by-page' }).count({ store: 'pages' });

  const visits = all
    .mapValues((page): Visit => {
      // A record without a value only moves the time.
      if (page === null) return { products: [], steps: [] };
      return funnel.includes(page)
        ? { products: [], steps: [page] }
        : { products: [page], steps: [] };
    })
    .groupByKey({ value: serdes.json<Visit>() })
    .windowedBy(new SessionWindows({ gapMs: GAP_MS, graceMs: 60_000 }))
    .emitStrategy('on-window-close')
    .reduce(
      (a, b) => ({
        products: [...new Set([...a.products, ...b.products])].slice(0, PRODUCTS_MAX),
        steps: [...new Set([...a.steps, ...b.steps])],
      }),
      { store: 'sessions' },
    )
    .toStream()
    .filter((visit) => visit !== null)
    .filter(({ products, steps }) => products.length + steps.length > 0);

  visits
    .flatMapValues(({ steps }) => ['visits', ...steps])
    .groupBy((step) => step, { ...clicks, name: 'by-step' })
    .count({ store: 'funnel' });
  // With these keys, a query by the prefix `PAGE TAB` finds all that was viewed with a page.
  visits
    .flatMapValues(({ products }) =>
      products.flatMap((a) => products.filter((b) => b !== a).map((b) => `${a}\t${b}`)),
    )
    .groupBy((pair) => pair, { ...clicks, name: 'by-pair' })
    .count({ store: 'also-viewed' });
  return builder.build();
}
