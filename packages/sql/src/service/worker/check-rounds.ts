/** Asks for the topics of all views at once, so that a view needs requests of its own only if something has changed. */
import { ClientError, isBrokerError } from '@odradek/client';
import type { Clock } from '@odradek/world';
import { type StoredView, type ViewVersion, versionsOf } from '../../catalog/stored-view.ts';
import { missingRight } from '../lifecycle/owner-rights.ts';
import type { OwnParts } from '../lifecycle/parts.ts';

const ROUND_MS = 5000;

interface Findings {
  /** By name. Empty if one of the topics cannot be described. */
  readonly topicIds: ReadonlyMap<string, string>;
  readonly hasAcls: boolean;
}

export class CheckRounds {
  readonly #parts: OwnParts;
  readonly #clock: Clock;
  #last: { readonly round: number; readonly findings: Promise<Findings> } | undefined;

  constructor(parts: OwnParts) {
    this.#parts = parts;
    this.#clock = parts.platform.clock;
  }

  /** Each view is checked when this number changes. */
  get round(): number {
    return Math.floor(this.#clock.monotonicMs() / ROUND_MS);
  }

  /** If not, `checkView` finds the cause, or that there is none. */
  async isWell(view: StoredView, version: ViewVersion): Promise<boolean> {
    const { round } = this;
    if (this.#last?.round !== round) this.#last = { round, findings: this.#find() };
    const { topicIds, hasAcls } = await this.#last.findings;
    const topics = [{ topic: view.name, id: view.topicId }, ...version.inputs];
    if (topics.some(({ topic, id }) => topicIds.get(topic) !== id)) return false;
    return !hasAcls || (await missingRight(this.#parts, view.name, version)) === undefined;
  }

  async #find(): Promise<Findings> {
    const { admin, known } = this.#parts.catalog;
    const names = [...known.views.values()].flatMap((view) => [
      view.name,
      ...versionsOf(view).flatMap(({ inputs }) => inputs.map(({ topic }) => topic)),
    ]);
    const topics = await admin.describeTopics([...new Set(names)]).catch((error: unknown) => {
      if (!(error instanceof ClientError)) throw error;
      return [];
    });
    const hasAcls = await admin.describeAcls({ resourceType: 'cluster' }).then(
      () => true,
      (error: unknown) => !isBrokerError(error, 'SECURITY_DISABLED'),
    );
    return { topicIds: new Map(topics.map(({ name, id }) => [name, id])), hasAcls };
  }
}
