/** Polls an API. The offset is a page and the number of its items that were read. */
import { sourceConnector } from '@odradek/connect';
import { pause } from '@odradek/world/node';
import { faultsOrProbe, PROBE_TIMEOUT_MS, probeContext } from '../tasks/checks.ts';
import { valueAt } from '../text/json-pointer.ts';
import { ApiClient, apiFaults } from './api-client.ts';
import { doubtOf, firstPage, getPage } from './pages.ts';
import { checkMark, markOf, placeAfter, resume, selectionOf, startOf } from './place.ts';
import { listChanged, pagesMissed } from './problems.ts';
import { StatusError } from './request.ts';
import { pagingFaults, settings } from './source-settings.ts';

export const httpSource = sourceConnector({
  name: 'odradek.HttpSourceConnector',
  summary: 'Polls a JSON API, page by page.',
  settings,
  supportsExactlyOnce: true,
  otherSettings: [],
  validate: (config, context) =>
    faultsOrProbe(
      { ...pagingFaults(config), ...apiFaults(config, config.url) },
      'url',
      async () => {
        const once = { ...config, 'max.retries': 0, 'request.timeout.ms': PROBE_TIMEOUT_MS };
        const api = new ApiClient(probeContext(once, context));
        await getPage(api, config, firstPage(config)).catch((error: unknown) => {
          // The first page may have expired while a stored one is still there.
          if (!(error instanceof StatusError) || error.status === 401) throw error;
        });
      },
    ),

  async *read(task) {
    const { config, signal } = task;
    const { topic, paging, 'key.pointer': keyAt } = config;
    const api = new ApiClient(task);
    const sourcePartition = { url: config.url.replace(/\?.*/, '') };
    const [start, selection] = [startOf(config), selectionOf(config)];
    const stored = await task.offsetOf(sourcePartition);
    let { place, mark, count } = stored === undefined ? start : await resume(api, task, stored);
    if (stored !== undefined)
      task.advance(sourcePartition, { ...place, ...selection, count, ...mark });
    const goesOn = paging !== 'none' && config['poll.mode'] === 'new';
    do {
      const seen = new Set<string>();
      for (let page: string | undefined = place.page; page !== undefined && !seen.has(page);) {
        const { items, next, lacksPointer } = await getPage(api, config, page, task);
        if (page === start.place.page && items.length > 0)
          task.setProblem(
            pagesMissed(),
            next === undefined ? await doubtOf(api, config, items, lacksPointer) : undefined,
          );
        const skipped = page === place.page ? place.read : 0;
        if (goesOn && items.length < skipped)
          task.setProblem(
            listChanged(),
            `the last page has fewer than the ${skipped} items that were read from it, so new items may be missed`,
          );
        if (seen.size === 0 && items.length > skipped && mark !== undefined)
          await checkMark(api, task, mark, items[skipped - 1]);
        const records = [];
        for (const [index, value] of items.entries().drop(skipped)) {
          const isLast = index === items.length - 1;
          if (isLast) mark = markOf(page, value);
          place = placeAfter(config, page, index, value);
          if (count !== null) count++;
          records.push({
            topic,
            key: keyAt === null ? null : valueAt(value, keyAt),
            value,
            sourcePartition,
            sourceOffset: { ...place, ...selection, count, ...(isLast && mark) },
          });
        }
        yield records;
        if (seen.size === 1000) seen.clear();
        seen.add(page);
        page = next;
      }
      if (!goesOn) {
        ({ place, mark, count } = start);
        task.advance(sourcePartition, { ...place, count });
      }
    } while (await pause(config['poll.interval.ms'], signal));
  },
});
