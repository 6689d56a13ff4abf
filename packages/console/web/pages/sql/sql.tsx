/** The SQL page: an editor, the topics with their columns, and the answer. */
import { quotedName } from '@odradek/sql/completion';
import { useEffect, useState } from 'preact/hooks';
import type { AnswerColumn } from '../../../src/sql/cells.ts';
import { count } from '../../components/format.ts';
import { Empty, Failure, Heading } from '../../components/layout.tsx';
import { call, messageOf } from '../../state/api.ts';
import { useQuery, useSession } from '../../state/hooks.ts';
import { parameter, setParameters } from '../../state/location.ts';
import { AnswerView } from './answer.tsx';
import { Editor } from './editor.tsx';
import { LiveView } from './live.tsx';
import { isActive, type Run, useRun } from './run.ts';

type Columns = readonly AnswerColumn[] | { readonly error: string } | 'loading';

const TOPICS_SHOWN_MAX = 200;

export function Sql() {
  return (
    <>
      <Heading
        title="SQL"
        about="Every topic is a table. A query reads what is committed when it starts, and with SUBSCRIBE before it, it keeps answering."
      />
      {useSession().hasSql ? (
        <Workspace />
      ) : (
        <Empty
          title="This console has no SQL service"
          text="Set `sql.listener` on the node, or give a separate console the address of `odradek sql-server`."
        />
      )}
    </>
  );
}

function Workspace() {
  // A link only fills the editor: its statement might change the catalog.
  const [statement, setStatement] = useState(parameter('q'));
  const [badRecords, setBadRecords] = useState<'fail' | 'skip'>('fail');
  const tables = useQuery('sqlTables', {}, 60_000);
  const { run, start, stop } = useRun();
  const { columns, load } = useColumns(run);
  const submit = (text = statement): void => {
    setStatement(text);
    setParameters({ q: text });
    if (text.trim() !== '') start({ statement: text, badRecords });
  };
  const names = new Map(
    [...columns].flatMap(([table, each]) =>
      Array.isArray(each) ? [[table, each.map(({ name }) => name)] as const] : [],
    ),
  );
  return (
    <div class="sql">
      <div class="stack">
        <Editor
          text={statement}
          known={{ tables: tables.value ?? [], columns: names }}
          errorIndex={run.state === 'failed' ? run.position : undefined}
          onChange={setStatement}
          onTable={load}
          onSubmit={submit}
        />
        <div class="row">
          {isActive(run) ? (
            <button type="button" onClick={stop}>
              Stop
            </button>
          ) : (
            <button type="button" class="primary" onClick={() => submit()}>
              Run
            </button>
          )}
          <label class="row">
            <input
              type="checkbox"
              checked={badRecords === 'skip'}
              onChange={({ currentTarget }) =>
                setBadRecords(currentTarget.checked ? 'skip' : 'fail')
              }
            />
            Skip records that do not fit
          </label>
          <span class="muted grow hint">Ctrl+Enter runs, Tab completes</span>
        </div>
        <Outcome run={run} />
      </div>
      <Topics
        tables={tables.value}
        error={tables.error}
        columns={columns}
        onOpen={load}
        onQuery={submit}
      />
    </div>
  );
}

/** Asks for the columns of each table once, and again after a declaration. */
function useColumns(run: Run) {
  const [columns, setColumns] = useState<ReadonlyMap<string, Columns>>(new Map());
  const set = (table: string, value: Columns) =>
    setColumns((last) => new Map(last).set(table, value));
  const ask = (table: string): void => {
    set(table, 'loading');
    call('sqlColumns', { table }).then(
      (found) => set(table, found),
      (error: unknown) => set(table, { error: messageOf(error) }),
    );
  };
  useEffect(() => {
    if (run.state === 'done' && run.answer.columns.length === 0)
      for (const table of columns.keys()) ask(table);
  }, [run]);
  return { columns, load: (table: string) => void (columns.has(table) || ask(table)) };
}

function Outcome({ run }: { run: Run }) {
  switch (run.state) {
    case 'idle':
      return (
        <Empty
          title="No query yet"
          text="Write one above, or open a topic in the list to see its first rows."
        />
      );
    case 'running': {
      const { readCount, totalCount, activity = 'Running' } = run.progress ?? {};
      return (
        <div class="card stack" role="status">
          <progress value={readCount} max={totalCount} aria-label="Progress" />
          <p class="muted">
            {totalCount
              ? `Read ${count(readCount)} of ${count(totalCount)} offsets`
              : `${activity}…`}
          </p>
        </div>
      );
    }
    case 'failed':
      return <Failure error={run.message} />;
    case 'subscribed':
      return <LiveView run={run} />;
    case 'done':
      return <AnswerView answer={run.answer} elapsedMs={run.elapsedMs} />;
  }
}

interface TopicsProps {
  readonly tables: readonly string[] | undefined;
  readonly error: string | undefined;
  readonly columns: ReadonlyMap<string, Columns>;
  readonly onOpen: (table: string) => void;
  readonly onQuery: (statement: string) => void;
}

function Topics({ tables, error, columns, onOpen, onQuery }: TopicsProps) {
  const [filter, setFilter] = useState('');
  const matching =
    tables?.filter((table) => table.toLowerCase().includes(filter.toLowerCase())) ?? [];
  return (
    <aside class="card stack" aria-label="Tables">
      <input
        type="search"
        aria-label="Filter the tables"
        placeholder="Filter the tables"
        value={filter}
        onInput={({ currentTarget }) => setFilter(currentTarget.value)}
      />
      <Failure error={error} />
      {tables?.length === 0 && <p class="muted">There is no topic that you may read.</p>}
      <div>
        {matching
          .toSorted((a, b) => Number(a.startsWith('_')) - Number(b.startsWith('_')))
          .slice(0, TOPICS_SHOWN_MAX)
          .map((table) => (
            <details
              key={table}
              onToggle={({ currentTarget }) => currentTarget.open && onOpen(table)}
            >
              <summary>{table}</summary>
              <ColumnList columns={columns.get(table) ?? 'loading'} />
              <button
                type="button"
                onClick={() => onQuery(`SELECT * FROM ${quotedName(table)} LIMIT 100`)}
              >
                Show rows
              </button>
            </details>
          ))}
      </div>
      {matching.length > TOPICS_SHOWN_MAX && (
        <p class="muted">Filter to see the other {count(matching.length - TOPICS_SHOWN_MAX)}.</p>
      )}
    </aside>
  );
}

function ColumnList({ columns }: { columns: Columns }) {
  if (columns === 'loading') return <p class="muted">Loading…</p>;
  if ('error' in columns) return <Failure error={columns.error} />;
  return (
    <dl>
      {columns.map(({ name, type }) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd title={type}>{type}</dd>
        </div>
      ))}
    </dl>
  );
}
