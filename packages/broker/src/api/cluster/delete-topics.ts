/**
 * DeleteTopics (20), versions 1–6.
 * Does: deletes topics by name or by id, with all their records, but not the audit topic while it is in
 *   use.
 * Since: 4 flexible · 5 error messages · 6 topic ids (KIP-516).
 */

import { AUDIT_TOPIC, type ClusterReplyOf } from '@odradek/machines/cluster';
import { type Encodable, ZERO_UUID } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode, errorMessage } from '@odradek/wire/errors';
import { codeOf } from '../../audit/outcome.ts';
import { type AccessTo } from '../access/access.ts';
import { type BrokerParts } from '../broker-parts.ts';
import { handler } from '../handler.ts';
import { withinTimeout } from './within-timeout.ts';

type Answered = NonNullable<Encodable<typeof wire.deleteTopics.response>['responses']>[number];

/** From this version on, requests over a quota are refused; earlier ones are only throttled. */
const STRICT_SINCE = 5;

export const deleteTopics = handler(wire.deleteTopics, {
  permissions: ['Delete Topic'],
  forwarded: 'whole',
  check: 'inHandler',
  audit: {
    administers: true,
    operation: 'Delete',
    *outcomes(_request, { responses }, { state }) {
      for (const { name, topicId, ...topic } of responses ?? []) {
        const detail = { topicId };
        // Clients that may not see a topic do not get its name, but the audit log does.
        const resourceName = name ?? state.topicsById.get(topicId ?? '')?.name ?? '';
        yield { resourceType: 'Topic', resourceName, errorCode: codeOf(topic), detail };
      }
    },
  },
  handle: async (request, context, broker, access) => {
    const { apiVersion } = context;
    if (!broker.config.get('delete.topic.enable'))
      return { responses: disabled(request, apiVersion) };
    const named = new NamedTopics(request);
    const names = named.resolve(broker, access);
    const permit = broker.quotas.mutationPermit(context, { strict: apiVersion >= STRICT_SINCE });
    const reply = await withinTimeout(
      broker.world,
      request.timeoutMs,
      broker.metadata.submit({
        type: 'deleteTopics',
        topicIds: [...names.keys()],
        admits: permit?.admits,
      }),
    );
    context.throttleMs = permit?.throttleMs ?? 0;
    return { responses: [...named.refused, ...outcomes(names, reply)] };
  },
});

/** The topics of a request, each once; invalid ones are refused here. */
class NamedTopics {
  readonly refused: Answered[] = [];
  readonly #names = new Map<string, number>();
  readonly #ids = new Map<string, number>();

  constructor(request: wire.DeleteTopicsRequest) {
    for (const name of request.topicNames) count(this.#names, name);
    for (const { name, topicId } of request.topics) {
      if (name === null && topicId === ZERO_UUID) {
        this.#refuse(name, topicId, 'Neither topic name nor id were specified.');
      } else if (name === null) {
        count(this.#ids, topicId);
      } else if (topicId === ZERO_UUID) {
        count(this.#names, name);
      } else {
        this.#refuse(name, topicId, 'You may not specify both topic name and topic id.');
      }
    }
  }

  /** The names of the topics that can be deleted, by id. */
  resolve(
    { metadata, config }: BrokerParts,
    access: AccessTo<'Delete Cluster' | 'Delete Topic' | 'Describe Topic'> | undefined,
  ): Map<string, string> {
    const found = new Map<string, string>();
    const isOpen = access?.mightCluster('Delete') ?? true;
    const mayDelete = (name: string): boolean =>
      isOpen || access?.may('Delete', 'Topic', name) === true;
    const maySee = (name: string): boolean =>
      isOpen || access?.may('Describe', 'Topic', name) === true;
    for (const [topicId, times] of this.#ids) {
      const topic = metadata.state.topicsById.get(topicId);
      if (times > 1) this.#refuse(null, topicId, 'Duplicate topic id.');
      else if (topic === undefined) this.#unknown(null, topicId, errorCode.UNKNOWN_TOPIC_ID);
      else if (mayDelete(topic.name)) found.set(topicId, topic.name);
      else this.#forbid(maySee(topic.name) ? topic.name : null, topicId);
    }
    for (const [name, times] of this.#names) {
      const topic = metadata.state.topics.get(name);
      if (times > 1) {
        this.#refuse(name, ZERO_UUID, 'Duplicate topic name.');
      } else if (!maySee(name)) {
        this.#forbid(name, ZERO_UUID);
      } else if (topic === undefined) {
        this.#unknown(name, ZERO_UUID, errorCode.UNKNOWN_TOPIC_OR_PARTITION);
      } else if (!mayDelete(name)) {
        this.#forbid(name, ZERO_UUID);
      } else if (this.#ids.has(topic.id)) {
        found.delete(topic.id);
        const reason = 'The provided topic name maps to an ID that was already supplied.';
        this.#refuse(name, topic.id, reason);
      } else {
        found.set(topic.id, name);
      }
    }
    if (config.get('audit.log.topic.enable')) this.#keepAudit(found);
    return found;
  }

  #keepAudit(found: Map<string, string>): void {
    for (const [topicId, name] of found) {
      if (name !== AUDIT_TOPIC) continue;
      found.delete(topicId);
      const reason = `The node writes to ${name}: audit.log.topic.enable.`;
      const code = errorCode.POLICY_VIOLATION;
      this.refused.push({ name, topicId, errorCode: code, errorMessage: reason });
    }
  }

  #refuse(name: string | null, topicId: string, reason: string): void {
    const code = errorCode.INVALID_REQUEST;
    this.refused.push({ name, topicId, errorCode: code, errorMessage: reason });
  }

  #forbid(name: string | null, topicId: string): void {
    this.#unknown(name, topicId, errorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  #unknown(name: string | null, topicId: string, code: number): void {
    this.refused.push({ name, topicId, errorCode: code, errorMessage: errorMessage(code) });
  }
}

function count(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}

function outcomes(
  names: ReadonlyMap<string, string>,
  reply: ClusterReplyOf<'deleteTopics'> | undefined,
): Answered[] {
  if (reply === undefined) {
    const code = errorCode.REQUEST_TIMED_OUT;
    return [...names].map(([topicId, name]) => ({ name, topicId, errorCode: code }));
  }
  return reply.topics.map((topic) => ({ name: names.get(topic.topicId) ?? null, ...topic }));
}

/** The error code does not exist before version 3. */
function disabled(
  { topics, topicNames }: wire.DeleteTopicsRequest,
  apiVersion: number,
): Answered[] {
  const code = apiVersion < 3 ? errorCode.INVALID_REQUEST : errorCode.TOPIC_DELETION_DISABLED;
  const all = [...topics, ...topicNames.map((name) => ({ name, topicId: ZERO_UUID }))];
  return all.map(({ name, topicId }) => ({ name, topicId, errorCode: code }));
}
