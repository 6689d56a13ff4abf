/** Which tables the publications bring into PostgreSQL's log, and which changes of them they leave out. */
import { ConfigError, type ProblemKind, type SourceTask } from '@odradek/connect';
import { pause } from '@odradek/world/node';
import type { Matcher } from '../capture/filters.ts';
import { doubleQuoted } from '../sql/columns.ts';
import { unlessSilent } from '../tasks/silence.ts';
import type { PostgresConnection } from './connection.ts';
import {
  heldBack,
  insertsOnly,
  operationsLeftOut,
  unloggedPartition,
  updatesMissed,
  writesRefused,
} from './publication-problems.ts';
import {
  optionsOf,
  type PostgresTable,
  type PublicationOptions,
  type Publishable,
  publicationNames,
  publishableTables,
  quotedName,
} from './publishable.ts';
import { Publisher } from './publisher.ts';
import { isCaptured, isRead, type PostgresConfig } from './settings.ts';

export { type PostgresTable, quotedName } from './publishable.ts';

const operations = { c: 'insert', u: 'update', d: 'delete', t: 'truncate' } as const;
const TRANSACTIONS_LOOK_MS = 100;

export class Publication {
  readonly #sql: PostgresConnection;
  readonly #task: SourceTask<PostgresConfig>;
  readonly #name: string;
  readonly #publisher: Publisher;
  #moment: 'start' | 'running' = 'start';
  /** As of the last call of `tables`: those that match the lists, and that `update` will not add. */
  unpublished: readonly string[] = [];
  /** As of the same call: those that match the lists, and have changes under names that do not. */
  misnamed: readonly string[] = [];
  /** As of the same call: those that match the lists, and have changes under other names of their partition tree. */
  represented: readonly string[] = [];

  constructor(sql: PostgresConnection, task: SourceTask<PostgresConfig>) {
    this.#sql = sql;
    this.#task = task;
    this.#name = task.config['publication.name'];
    this.#publisher = new Publisher(sql, task);
  }

  /** A trial, and a snapshot without the log, leave the server as it is. */
  get isLeftAlone(): boolean {
    return this.#task.isTrial || this.#task.config['snapshot.mode'] === 'initial_only';
  }

  options(): Promise<PublicationOptions | undefined> {
    return optionsOf(this.#sql, this.#name);
  }

  /**
   * For a start with a snapshot, or without an offset. A slot sees the catalog as it was at each change, so the publications
   * must be older than its position. One that was prepared for the connector is moved past their creation.
   */
  async prepare({
    hasSlot,
    hasOffset,
  }: Readonly<Record<'hasSlot' | 'hasOffset', boolean>>): Promise<void> {
    const { config } = this.#task;
    const main = await this.options();
    const skipsChanges =
      hasSlot &&
      !hasOffset &&
      main === undefined &&
      /^(initial|always|when_needed)$/.test(config['snapshot.mode']);
    if (!this.isLeftAlone && this.#publisher.maintains(main) && (!hasSlot || skipsChanges)) {
      if (main === undefined) await this.#publisher.create('main');
      if ((await optionsOf(this.#sql, publicationNames(config).inserts)) === undefined)
        await this.#publisher.create('inserts');
      if (skipsChanges) await this.#advanceSlot();
    }
    await this.update();
  }

  async update(): Promise<void> {
    const isAbsent = (await this.options()) === undefined;
    if (isAbsent && this.#publisher.maintains(undefined) && this.isLeftAlone) return;
    if (isAbsent && this.#publisher.maintains(undefined) && this.#moment === 'start')
      await this.#publisher.create('main');
    const main = await this.options();
    if (main === undefined)
      throw new ConfigError(
        `the publication ${this.#name} does not exist: create it, or change publication.autocreate.mode`,
      );
    if (this.isLeftAlone) return;
    await this.#publisher.update(main, this.#moment);
    this.#reportMissingOperations(main);
    this.#moment = 'running';
  }

  /** The captured tables. If the publication is left alone, also those that `update` would add. */
  async tables(): Promise<readonly PostgresTable[]> {
    const { config } = this.#task;
    const all = await publishableTables(this.#sql, config);
    const captured = all.filter((each) => isCaptured(config, each));
    const found = await this.options();
    const adds = this.#publisher.maintains(found);
    const unpublished = new Set(unpublishedIn(all, captured));
    this.represented = captured
      .filter((each) => !isPublished(each) && !unpublished.has(each))
      .map(({ name }) => name);
    this.unpublished = [...unpublished]
      .filter(({ isLogged }) => !(adds && isLogged))
      .map(({ name }) => name);
    const viaRoot = found?.pubviaroot || config['publish.via.partition.root'];
    this.misnamed = misnamedIn(all, config, { viaRoot }).map(({ name }) => name);
    if (!this.isLeftAlone && found !== undefined) {
      this.#reportTables(all, found);
      return captured.filter(isPublished);
    }
    const roots = new Set(captured.map(({ oid }) => oid));
    const isReported = ({ oid, root, isPartitioned }: Publishable): boolean =>
      viaRoot ? root === oid || !roots.has(root) : !isPartitioned;
    return captured.filter(
      (each) => (isPublished(each) || (adds && each.isLogged)) && isReported(each),
    );
  }

  async adviceFor(entry: Matcher): Promise<string> {
    const all = await publishableTables(this.#sql, this.#task.config);
    const matching = all.filter(({ name }) => entry(name));
    const table = matching.find((each) => isCaptured(this.#task.config, each));
    if (matching.length === 0) return 'there is no such table; names have the form schema.table';
    if (table === undefined) return 'the other lists of schemas and tables leave it out';
    if (!table.isLogged) return `${table.name} is unlogged`;
    const viaRoot = (await this.options())?.pubviaroot;
    if (table.isPartitioned && !viaRoot)
      return `${table.name} is partitioned: set publish.via.partition.root=true, or list its partitions`;
    if (table.root !== table.oid && viaRoot)
      return `the publication ${this.#name} reports partitions under the name of their table: list that, or run ALTER PUBLICATION ${doubleQuoted(this.#name)} SET (publish_via_partition_root = false)`;
    const add = `run ALTER PUBLICATION ${doubleQuoted(this.#name)} ADD TABLE ${quotedName(table)}`;
    return table.hasIdentity
      ? add
      : `give ${table.name} a primary key, without which PostgreSQL would refuse its updates. Only then ${add}`;
  }

  /** A transaction that is open now may have changes from before the publication. */
  async #advanceSlot(): Promise<void> {
    const { config, log, signal } = this.#task;
    const [[now] = []] = await this.#sql.query('SELECT pg_current_xact_id()');
    const isOpen = async () =>
      (await this.#sql.query('SELECT WHERE pg_snapshot_xmin(pg_current_snapshot()) <= $1', [now]))
        .length > 0;
    const untilEnded = async (): Promise<void> => {
      while (await isOpen())
        if (!(await pause(TRANSACTIONS_LOOK_MS, signal))) signal.throwIfAborted();
    };
    await unlessSilent(
      this.#task,
      untilEnded(),
      'the slot waits for open transactions that have written',
    );
    // A commit flushes the log, and a slot advances only through what is flushed.
    await this.#sql.query("SELECT pg_logical_emit_message(true, 'odradek', '')");
    await this.#sql.query('SELECT pg_replication_slot_advance($1, pg_current_wal_lsn())', [
      config['slot.name'],
    ]);
    log.warn('the slot was older than the publication, and now begins at the snapshot', {
      slot: config['slot.name'],
    });
  }

  #reportTables(all: readonly Publishable[], main: PublicationOptions): void {
    const { config } = this.#task;
    const report = (
      kind: ProblemKind,
      tables: readonly Publishable[],
      text: (name: string) => string,
    ) =>
      this.#task.setProblems(
        kind,
        tables.map(({ name }) => [name, text(name)]),
      );
    const lack = (name: string): string => {
      const failure = this.#publisher.identityFailureOf(name);
      const cause =
        failure === undefined ? '' : `. Setting REPLICA IDENTITY FULL has failed: ${failure}`;
      return `for lack of a primary key or replica identity${cause}`;
    };
    const captured = all.filter((each) => isCaptured(config, each));
    const ofInserts = captured.filter(({ publishedIn }) => publishedIn === 'inserts');
    const changed = new Set(
      all.flatMap((each) => (each.hasHadUpdates ? [each.oid, ...each.ancestors] : [])),
    );
    report(
      insertsOnly,
      ofInserts.filter(({ oid }) => !changed.has(oid)),
      (name) => `only the inserts of ${name} are captured, ${lack(name)}`,
    );
    report(
      updatesMissed,
      ofInserts.filter(({ oid }) => changed.has(oid)),
      (name) => `${name} has had updates or deletes, which are not captured ${lack(name)}`,
    );
    const keyless = all.filter(
      (each) => each.isLogged && !each.hasIdentity && (main.pubupdate || main.pubdelete),
    );
    const isHeld = (each: Publishable) =>
      this.#publisher.maintains(main) && each.memberOf === undefined && isRead(config, each);
    report(heldBack, keyless.filter(isHeld), (name) => `${name} is not captured, ${lack(name)}`);
    report(
      writesRefused,
      keyless.filter(({ publishedIn }) => publishedIn === 'main'),
      (name) =>
        `the publication ${this.#name} makes PostgreSQL refuse updates and deletes of ${name}, ${lack(name)}`,
    );
    const roots = new Set(captured.filter(isPublished).map(({ oid }) => oid));
    const unlogged = all.filter(
      (each) =>
        !each.isLogged && !each.isPartitioned && each.ancestors.some((oid) => roots.has(oid)),
    );
    report(
      unloggedPartition,
      unlogged,
      (name) =>
        `changes of an unlogged partition are not captured: run ALTER TABLE … SET LOGGED for ${name}`,
    );
  }

  #reportMissingOperations(found: PublicationOptions): void {
    const skipped: readonly string[] = this.#task.config['skipped.operations'];
    const missing = Object.entries(operations)
      .filter(([op, word]) => !found[`pub${word}`] && !skipped.includes(op))
      .map(([, word]) => word);
    if (missing.length > 0)
      this.#task.setProblem(
        operationsLeftOut(),
        `the publication ${this.#name} leaves out ${missing.join(', ')}`,
      );
  }
}

function isPublished({ publishedIn }: Publishable): boolean {
  return publishedIn !== undefined;
}

/** The log has a partitioned table under its own name, or under those of its partitions. */
function unpublishedIn(
  all: readonly Publishable[],
  captured: readonly Publishable[],
): readonly Publishable[] {
  const published = Map.groupBy(all.filter(isPublished), ({ root }) => root);
  return captured.filter(
    (table) =>
      !isPublished(table) &&
      !published.get(table.root)?.some((each) => table.isPartitioned || each.isPartitioned),
  );
}

/** A partitioned table whose partitions the lists miss, or a partition that is published as a table which they miss. */
function misnamedIn(
  all: readonly Publishable[],
  config: PostgresConfig,
  { viaRoot }: { readonly viaRoot: boolean },
): readonly Publishable[] {
  const isMissed = (table: Publishable): boolean =>
    !isCaptured(config, table) &&
    config['table.exclude.list']?.(table.name) !== true &&
    config['schema.exclude.list']?.(table.space) !== true;
  return [...Map.groupBy(all, ({ root }) => root).values()].flatMap((tree) => {
    const captured = tree.filter((each) => isCaptured(config, each));
    if (viaRoot) {
      const isHidden = tree.some(
        (each) => each.isPartitioned && isPublished(each) && isMissed(each),
      );
      return isHidden && !captured.some(isPublished) ? captured : [];
    }
    const partitions = tree.filter(({ isPartitioned }) => !isPartitioned);
    // Which partitions belong to a table in the middle of the tree is not known here.
    return captured.filter(({ isPartitioned, oid, root }) =>
      oid === root ? partitions.some(isMissed) : isPartitioned && partitions.every(isMissed),
    );
  });
}
