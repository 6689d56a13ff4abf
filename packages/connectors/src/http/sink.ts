import { isUtf8 } from 'node:buffer';
import {
  asBuffer,
  ConfigError,
  type ConfigOf,
  DataError,
  PermanentError,
  type Properties,
  type SinkRecord,
  type SinkTask,
  setting,
  sinkConnector,
  toJsonText,
} from '@odradek/connect';
import { isTemporaryStatus } from '@odradek/world/node/http';
import { reportPlaceholder } from '../capture/placeholder.ts';
import { faultsOrProbe, PROBE_TIMEOUT_MS, probeContext } from '../tasks/checks.ts';
import { encodePayload, fillPath } from '../text/payload.ts';
import { ApiClient, apiFaults, apiSettings } from './api-client.ts';
import { httpUrl, StatusError } from './request.ts';

const badContent = new Set([400, 409, 413, 422]);
/** They blame the record only if its key is in the URL. Otherwise they would hit every record. */
const badAddress = new Set([404, 410, 414]);

const settings = {
  url: httpUrl(
    'The URL to send records to. Its path and query may contain `${topic}` and `${key}`.',
  ),
  'request.method': setting.oneOf(
    'POST',
    'PUT',
    'PATCH',
  )('The HTTP method of the requests.', 'POST'),
  'batch.max.size': setting.positive(
    'The maximum number of records in one request. If this is greater than 1, the body of each request is a JSON array of record values.',
    1,
  ),
  'behavior.on.null.values': setting.oneOf(
    'ignore',
    'delete',
    'fail',
  )('What to do with a tombstone. `delete` sends a DELETE request.', 'ignore'),
  'success.statuses': setting.parsed(parseStatuses, 'LIST')(
    'The HTTP statuses other than 2xx that count as a successful delivery, such as `303,409`.',
    '',
  ),
  ...apiSettings,
};

type Task = SinkTask<ConfigOf<typeof settings>>;

export const httpSink = sinkConnector({
  name: 'odradek.HttpSinkConnector',
  summary: 'Sends the values of records to an HTTP API, in order.',
  settings,
  otherSettings: [],
  validate: (config, context) =>
    faultsOrProbe(
      { ...apiFaults(config, config.url), ...placeholderFaults(config.url) },
      'url',
      async () => {
        const once = { ...config, 'max.retries': 0, 'request.timeout.ms': PROBE_TIMEOUT_MS };
        // A simple receiver takes any request for a record. Its server refuses an unknown expectation itself.
        await new ApiClient(probeContext(once, context))
          .send(new URL('/', config.url).href, {
            method: 'OPTIONS',
            headers: { expect: 'nothing' },
          })
          .catch((error: unknown) => {
            if (!(error instanceof StatusError)) throw error;
          });
      },
    ),

  open(task) {
    const { url, 'behavior.on.null.values': onNull } = task.config;
    const api = new ApiClient(task);
    const recordsMax = url.includes('${key}') ? 1 : task.config['batch.max.size'];
    const goTogether = (a: SinkRecord, b: SinkRecord): boolean =>
      a.value !== null && b.value !== null && a.topic === b.topic;
    return {
      recordsMax,
      async write(records) {
        const batch: SinkRecord[] = [];
        for (const record of records) {
          if (record.value === null && onNull === 'ignore') continue;
          if (!goTogether(batch[0] ?? record, record)) await deliver(task, api, batch.splice(0));
          batch.push(record);
        }
        await deliver(task, api, batch);
      },
    };
  },
});

async function deliver(task: Task, api: ApiClient, records: readonly SinkRecord[]): Promise<void> {
  const { config } = task;
  const [first] = records;
  if (first === undefined) return;
  try {
    if (first.value === null && config['behavior.on.null.values'] === 'fail')
      throw new DataError('the value is null: see behavior.on.null.values');
    const url = fillPath(config.url, first);
    if (first.value === null) await api.send(url, { method: 'DELETE', headers: {} });
    else {
      const body =
        config['batch.max.size'] > 1
          ? `[${records.map(itemOf).join()}]`
          : encodePayload(first.value, first.valueSchema);
      reportPlaceholder(task, first.topic, body);
      await api.send(url, {
        method: config['request.method'],
        headers: { 'content-type': 'application/json' },
        body,
      });
    }
  } catch (caught) {
    const error = caught instanceof StatusError ? judged(caught, first, config) : caught;
    if (error === undefined) return;
    if (!(error instanceof DataError)) throw error;
    if (records.length === 1) return task.reject(first, error);
    // Finds the bad records by halving.
    await deliver(task, api, records.slice(0, records.length >> 1));
    await deliver(task, api, records.slice(records.length >> 1));
  }
}

/** Undefined if the status means that the work is done. */
function judged(
  error: StatusError,
  { value }: SinkRecord,
  config: Task['config'],
): Error | undefined {
  const { status, message } = error;
  if (config['success.statuses'].includes(status)) return undefined;
  if (value === null && (status === 404 || status === 410)) return undefined;
  if (badContent.has(status) || (badAddress.has(status) && config.url.includes('${key}')))
    return new DataError(message);
  if (isTemporaryStatus(status)) return error;
  // 303 may confirm a POST, but it may also lead to a login page.
  const advice =
    status === 303
      ? 'If that means delivered, set success.statuses=303'
      : 'Check url and the login';
  return new PermanentError(`${message}. ${advice}, and restart the task`);
}

/** An API may answer any path with success, so that all records would go to one address. */
function placeholderFaults(url: string): Properties {
  const [unknown] = /\$\{(?!(topic|key)\})[^}]*\}/.exec(url) ?? [];
  return unknown === undefined ? {} : { url: `${unknown} is unknown: use \${topic} or \${key}` };
}

/** Text or bytes that hold a JSON object or array go in as they are. */
function itemOf({ value, valueSchema }: SinkRecord): string {
  const text = value instanceof Uint8Array && isUtf8(value) ? String(asBuffer(value)) : value;
  return typeof text === 'string' && isJsonDocument(text) ? text : toJsonText(value, valueSchema);
}

function isJsonDocument(text: string): boolean {
  try {
    return /^\s*[[{]/.test(text) && JSON.parse(text) !== null;
  } catch {
    return false;
  }
}

function parseStatuses(text: string): readonly number[] {
  const statuses = text
    .split(',')
    .filter((each) => each.trim() !== '')
    .map(Number);
  if (statuses.every((each) => Number.isInteger(each) && each >= 200 && !isTemporaryStatus(each)))
    return statuses;
  throw new ConfigError('must be statuses from 200 to 499, without 408 and 429');
}
