import { DataError, type SinkRecord, setting, sinkConnector, toJsonText } from '@odradek/connect';
import { encodePayload, fillPath } from '../text/payload.ts';
import { ApiClient, apiSettings } from './api-client.ts';
import { httpUrl, StatusError } from './request.ts';

/** The statuses that blame the content. All others would hit every record. */
const badContent = new Set([400, 409, 413, 422]);

export const httpSink = sinkConnector({
  name: 'odradek.HttpSinkConnector',
  summary: 'Sends the values of records to an HTTP API, in order.',
  settings: {
    url: httpUrl('Its path and query may contain `${topic}` and `${key}`.'),
    'request.method': setting.oneOf('POST', 'PUT', 'PATCH')('The method.', 'POST'),
    'batch.max.size': setting.positive(
      'Above 1, each request has a JSON array of up to this many values.',
      1,
    ),
    'behavior.on.null.values': setting.oneOf(
      'ignore',
      'delete',
      'fail',
    )('`delete` sends DELETE for a tombstone.', 'ignore'),
    ...apiSettings,
  },

  open(task) {
    const {
      url: template,
      'request.method': method,
      'batch.max.size': batchSize,
      'behavior.on.null.values': onNull,
    } = task.config;
    const api = new ApiClient(task);

    async function send(records: readonly SinkRecord[]): Promise<void> {
      const [first] = records;
      if (first === undefined) return;
      try {
        if (first.value === null && onNull === 'fail')
          throw new DataError('the value is null: see behavior.on.null.values');
        const url = fillPath(template, first);
        if (first.value === null) await api.send(url, { method: 'DELETE', headers: {} });
        else
          await api.send(url, {
            method,
            headers: { 'content-type': 'application/json' },
            body: batchSize > 1 ? arrayOf(records) : encodePayload(first.value, first.valueSchema),
          });
      } catch (error) {
        const status = error instanceof StatusError ? error.status : 0;
        if (first.value === null && status === 404) return;
        if (
          !(error instanceof DataError || (error instanceof StatusError && badContent.has(status)))
        )
          throw error;
        if (records.length === 1) return task.reject(first, new DataError(error.message));
        // Finds the bad records by halving.
        await send(records.slice(0, records.length >> 1));
        await send(records.slice(records.length >> 1));
      }
    }

    const goTogether = (a: SinkRecord, b: SinkRecord): boolean =>
      a.value !== null && b.value !== null && a.topic === b.topic && !template.includes('${key}');
    return {
      async write(records) {
        const batch: SinkRecord[] = [];
        for (const record of records) {
          if (record.value === null && onNull === 'ignore') continue;
          if (batch.length === batchSize || !goTogether(batch[0] ?? record, record))
            await send(batch.splice(0));
          batch.push(record);
        }
        await send(batch);
      },
    };
  },
});

function arrayOf(records: readonly SinkRecord[]): Buffer {
  return Buffer.from(
    `[${records.map(({ value, valueSchema }) => toJsonText(value, valueSchema)).join()}]`,
  );
}
