/** Finds the rows of some keys of a materialized view, at the worker of this service or at those of others. */
import type { Login } from '@odradek/rest';
import { sendHttp } from '@odradek/world/node/http';
import * as z from 'zod/mini';
import { type StoredView, versionIdOf } from '../../catalog/stored-view.ts';
import { LOOK_UP_ROWS_MAX } from '../../model/limits.ts';
import type { LookUpAnswer, LookUpQuestion } from '../../model/session.ts';
import { decodeRow, encodeRow } from '../../views/state/row-format.ts';
import type { Row } from '../../views/values/value.ts';
import type { WorkerChild } from '../worker/worker-child.ts';
import { endpointsIn } from './members.ts';
import type { OwnParts } from './parts.ts';

interface Parts extends OwnParts {
  readonly worker: WorkerChild;
}

const TIMEOUT_MS = 3000;
/** Any worker knows the owner, and the owner may just have changed. */
const HOPS_MAX = 3;

const answers = z.array(
  z.discriminatedUnion('type', [
    z.object({ type: z.literal('rows'), rows: z.array(z.string()) }),
    z.object({ type: z.literal('elsewhere'), endpoint: z.string() }),
    z.object({ type: z.literal('unavailable') }),
  ]),
);

/** The caller has checked that the user may read the view. `undefined` means that the topic must be read. */
export async function lookUp(
  parts: Parts,
  login: Login | undefined,
  view: StoredView,
  keys: readonly Row[],
): Promise<Row[] | undefined> {
  const { name, current } = view;
  if (view.isPaused || current.problem?.type === 'failed') return undefined;
  const rows: string[] = [];
  // Without an endpoint, it asks the worker of this service.
  const ask = async (
    endpoint: string | undefined,
    keys: string[],
    hop: number,
  ): Promise<boolean> => {
    if (hop > HOPS_MAX) return false;
    const question = { view: name, version: versionIdOf(current), keys };
    const all = await (endpoint
      ? askAt(parts, login, endpoint, question)
      : parts.worker.lookUp(question));
    const others = new Map<string, string[]>();
    for (const [index, key] of keys.entries()) {
      const answer = all[index];
      if (answer === undefined || answer.type === 'unavailable') return false;
      if (answer.type === 'rows') rows.push(...answer.rows);
      else others.set(answer.endpoint, [...(others.get(answer.endpoint) ?? []), key]);
    }
    const asked = Array.from(others, ([owner, own]) => ask(owner, own, hop + 1));
    return (await Promise.all(asked)).every(Boolean);
  };
  try {
    const first = parts.worker.isEnabled ? undefined : await anyEndpoint(parts, view);
    const isWhole = await ask(first, keys.map(encodeRow), 1);
    return isWhole && rows.length <= LOOK_UP_ROWS_MAX
      ? rows.map((row) => decodeRow(row))
      : undefined;
  } catch (error) {
    parts.report.info('a lookup in a view has failed, so its topic is read', {
      view: name,
      error: String(error),
    });
    return undefined;
  }
}

async function anyEndpoint(
  { catalog }: Parts,
  { current }: StoredView,
): Promise<string | undefined> {
  const [group] = await catalog.admin.describeGroups([current.applicationId], {
    skipMissing: true,
  });
  return endpointsIn(group)[0];
}

async function askAt(
  { options, stopping }: Parts,
  login: Login | undefined,
  endpoint: string,
  question: LookUpQuestion,
): Promise<readonly LookUpAnswer[]> {
  const { views, client, userClient = client } = options;
  const scheme = views?.endpoint?.hasTls ? 'https' : 'http';
  const { status, body } = await sendHttp(`${scheme}://${endpoint}/views/lookup`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(question),
    login,
    tls: userClient.tls && { trust: userClient.tls.trust },
    timeoutMs: TIMEOUT_MS,
    signal: stopping,
  });
  if (status !== 200) throw new Error(`${endpoint} has answered with the status ${status}`);
  return answers.parse(JSON.parse(body.toString()));
}
