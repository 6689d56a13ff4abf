/**
 * Which tables are captured, and which of them need a snapshot of their own. Besides the states of the
 * tables, the source partition `scope` has the lists that were in force, and `odradek connect snapshot`
 * writes `request`. The main offset says what it has taken up, so they need not be stored together.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Position } from '@odradek/connect';
import type { CapturedTable, CaptureTask, ChangeLog, Observation } from './change-log.ts';
import { tableFilterOf, tableLists } from './filters.ts';
import { reportGaps } from './gaps.ts';
import { reportKeyColumns } from './key-columns.ts';
import { clearUnwantedPlaceholders } from './placeholder.ts';
import { shortHash, TABLE_HASH_CHARS } from './released-names.ts';
import { migrateReleased } from './released-state.ts';
import { remedyFor, reportSurplus, type SnapshotRequest } from './remedies.ts';
import { diff, remembered, type TableChange, type TableModel } from './table-model.ts';
import { checkVersion, STATE_VERSION } from './table-states.ts';

export class Scope {
  /** As of the last review. */
  tables: readonly CapturedTable[] = [];
  readonly #task: CaptureTask;
  readonly #log: ChangeLog;
  #stored: Position = {};
  /** Counts the reviews that have asked for snapshots. */
  #revision = 0;
  #request: Position = {};
  #wasListed: (table: CapturedTable) => boolean = () => false;

  constructor(task: CaptureTask, log: ChangeLog) {
    this.#task = task;
    this.#log = log;
  }

  /** For the main offset: all requests so far are taken up. */
  get answered(): Position {
    const { id } = this.#request;
    return { revision: this.#revision, ...(id !== undefined && { request: id }) };
  }

  /** `offset` is the main one. Returns false if there is nothing to compare the tables with. */
  async load(offset: Position): Promise<boolean> {
    const { states, spaceKind } = this.#log;
    await states.load();
    this.#request = (await this.#task.offsetOf(this.#partition('request'))) ?? {};
    const stored = await this.#task.offsetOf(this.#partition('scope'));
    const isReleased = stored !== undefined && !('version' in stored);
    if (isReleased) this.#stored = await migrateReleased(this.#task, this.#log, stored, offset);
    else if (stored !== undefined) {
      checkVersion(stored);
      this.#stored = stored;
    }
    this.#revision = Number(offset['revision'] ?? 0);
    for (const [, { owed }] of states)
      this.#revision = Math.max(this.#revision, owed?.revision ?? 0);
    if (stored === undefined) return false;
    // After a crash in the middle of a commit, the lists may be newer than the states of their tables.
    if (states.size >= Number(this.#stored['count']))
      this.#wasListed = tableFilterOf(spaceKind, JSON.parse(String(stored['lists'])));
    return true;
  }

  /** The requests that this offset has not taken up. */
  unanswered({ revision = 0, request }: Position): readonly SnapshotRequest[] {
    const { id, tables = '[]' } = this.#request;
    const asked: readonly string[] = id === request ? [] : JSON.parse(String(tables));
    return [
      ...[...this.#log.states].flatMap(([, { owed }]) =>
        owed !== undefined && owed.revision > Number(revision) ? owed.requests : [],
      ),
      ...asked.map((table) => ({ table, isAsked: true })),
    ];
  }

  /**
   * Takes the tables as they are now. If the log goes on from an `earlier` place, its changes may be older
   * than the rows of a snapshot, so the models of that time stay for the next review.
   */
  async adopt(from: 'here' | 'earlier'): Promise<void> {
    const { states } = this.#log;
    const observation = await this.#observe();
    for (const [table, model] of observation.models) {
      if (from === 'earlier' && states.get(table)?.model !== undefined) continue;
      const { presence = 'present', model: before = model } = states.get(table) ?? {};
      if (presence !== 'present' || before.id !== model.id)
        reportSurplus(this.#task, table, `${table} was replaced, or not captured for a time`);
      this.#remember(table, model, observation);
    }
    for (const table of observation.absent) states.update(table, { presence: 'absent' });
    await this.#conclude(observation);
  }

  /** Returns requests for the rows that the log has not delivered. */
  async review(): Promise<readonly SnapshotRequest[]> {
    const { states } = this.#log;
    await this.#log.refresh();
    const observation = await this.#observe();
    const changes = states.takeNotes();
    for (const table of this.tables) {
      const model = observation.models.get(table.name);
      if (model === undefined || states.get(table.name)?.presence === 'dropped') continue;
      const found = this.#changesOf(table, model, observation);
      changes.set(table.name, [...found, ...(changes.get(table.name) ?? [])]);
    }
    for (const [table, model] of observation.models)
      if (states.get(table)?.presence !== 'dropped') this.#remember(table, model, observation);
    for (const table of observation.absent) states.update(table, { presence: 'absent' });
    const revision = this.#revision + 1;
    const all = [...changes].flatMap(([table, own]) => {
      const hasKey = this.hasKey(table);
      const requests = own.flatMap((each) => remedyFor(this.#task, { table, hasKey }, each) ?? []);
      if (requests.length > 0) states.update(table, { owed: { revision, requests } });
      return requests;
    });
    if (all.length > 0) this.#revision = revision;
    await this.#conclude(observation);
    return all;
  }

  hasKey(table: string): boolean {
    const isChosen = this.#task.config['message.key.columns'].some((each) => each.table(table));
    return isChosen || this.#log.states.get(table)?.model?.key.length !== 0;
  }

  #changesOf(table: CapturedTable, model: TableModel, now: Observation): readonly TableChange[] {
    const { states } = this.#log;
    const { presence, model: before } = states.get(table.name) ?? {};
    if (presence === 'absent' && (before?.id ?? model.id) === model.id)
      return [{ type: 'returned' }];
    if (before !== undefined) return diff(before, model);
    if (presence === undefined && this.#wasCaptured(table.name)) return [{ type: 'returned' }];
    const isOld = now.newest !== undefined && Number(model.id) <= Number(this.#stored['newest']);
    if (isOld && [...states].some(([, other]) => other.model?.id === model.id))
      return [{ type: 'renamed' }];
    if (model.membership !== undefined || !this.#wasListed(table)) return [{ type: 'listed' }];
    // The log has all rows of a table that was created under its name.
    return isOld ? [{ type: 'renamed' }] : [];
  }

  async #observe(): Promise<Observation> {
    this.tables = await this.#log.tables();
    return this.#log.observe();
  }

  #remember(table: string, model: TableModel, { logEnd }: Observation): void {
    const { states } = this.#log;
    const before = states.get(table)?.model;
    reportKeyColumns(this.#task, table, states.get(table) ?? {}, model);
    const learned = before === undefined && { learnedAt: logEnd };
    states.update(table, { presence: 'present', model: remembered(before, model), ...learned });
  }

  async #conclude({ newest }: Observation): Promise<void> {
    const { spaceKind, states } = this.#log;
    const stored = {
      version: STATE_VERSION,
      lists: JSON.stringify(tableLists(spaceKind, this.#task.properties)),
      count: states.size,
      ...(newest !== undefined && { newest }),
      ...('ever' in this.#stored && { ever: String(this.#stored['ever']) }),
    };
    if (!isDeepStrictEqual(stored, this.#stored))
      this.#task.advance(this.#partition('scope'), stored);
    this.#stored = stored;
    this.#wasListed = tableFilterOf(spaceKind, this.#task.properties);
    clearUnwantedPlaceholders(this.#task, this.tables);
    await reportGaps(this.#task, this.#log, this.tables, (table) => this.#wasCaptured(table));
  }

  #wasCaptured(table: string): boolean {
    const { ever = '' } = this.#stored;
    const isKnown = this.#log.states.get(table) !== undefined;
    return isKnown || String(ever).includes(shortHash(table, TABLE_HASH_CHARS));
  }

  #partition(part: 'scope' | 'request'): Position {
    return { server: this.#task.config['topic.prefix'], part };
  }
}
