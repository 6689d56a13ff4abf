/** The messages of a topic. */
import { useState } from 'preact/hooks';
import type { Content, Message } from '../../../src/messages/message.ts';
import { count, fieldsOf, parseExactly, time } from '../../components/format.ts';
import { Dialog } from '../../components/forms.tsx';
import { Failure } from '../../components/layout.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { events } from '../../state/api.ts';
import { useEvent } from '../../state/hooks.ts';
import { linkWith, parameter, setParameters } from '../../state/location.ts';
import { Details } from './details.tsx';
import { Export } from './export.tsx';
import { currentQuery, cursorText, type Query, type Reading, useReading } from './reading.ts';
import { SearchForm } from './search-form.tsx';

const CELL_LENGTH_MAX = 200;
const FIELDS_MAX = 200;

export function Messages({
  topic,
  mayResend = false,
  fields = [],
}: {
  topic: string;
  mayResend?: boolean;
  fields?: readonly string[];
}) {
  const query = currentQuery(topic);
  const reading = useReading(query);
  const { messages, isRunning, next } = reading;
  const isLive = query.from === 'live';
  useEvent(events, 'change', () => isLive || reading.restart());
  const chosen = parameter('columns') ? parameter('columns').split('\n') : fields;
  const hint =
    query.text || query.expression
      ? 'Nothing matches this search.'
      : 'There are none in this range.';
  return (
    <>
      <SearchForm onSearch={reading.restart} />
      <div class="row">
        {isRunning &&
          (isLive ? (
            <span class="badge good">Live</span>
          ) : (
            <progress
              aria-label="Search"
              value={reading.scannedCount}
              max={reading.totalCount || 1}
            />
          ))}
        <span class="muted grow" role="status" aria-busy={isRunning}>
          {summaryOf(reading)}
        </span>
        {isRunning && (
          <button type="button" onClick={reading.stop}>
            Stop
          </button>
        )}
        <ColumnPicker messages={messages} chosen={chosen} />
        <Export query={query} />
      </div>
      <Failure error={reading.error} />
      {reading.warning && <p class="notice warning">{reading.warning}</p>}
      {(messages.length > 0 || (isLive && reading.hasAnswer) || !(isRunning || reading.error)) && (
        <MessageTable
          messages={messages}
          fields={chosen}
          hint={isLive ? 'New messages appear here as they arrive.' : hint}
        />
      )}
      <Pager query={query} next={next} />
      {parameter('message') && (
        <Details query={query} place={parameter('message')} mayResend={mayResend} />
      )}
    </>
  );
}

function MessageTable({
  messages,
  fields,
  hint,
}: {
  messages: readonly Message[];
  fields: readonly string[];
  hint: string;
}) {
  const rows = messages.map((each) => ({
    ...each,
    place: `${each.partition}-${each.offset}`,
    fields: new Map(fields.length > 0 ? fieldsIn(each) : []),
  }));
  const values: Column<(typeof rows)[number]>[] =
    fields.length === 0
      ? [['Value', (row) => cellOf(row.value), 'code']]
      : fields.map((path) => [
          path,
          (row) => <span class="key">{row.fields.get(path)?.slice(0, CELL_LENGTH_MAX)}</span>,
        ]);
  return (
    <div class="messages">
      <Table
        of="messages"
        rows={rows}
        hint={hint}
        keyOf={({ place }) => place}
        columns={[
          ['Time', (row) => <a href={linkWith({ message: row.place })}>{time(row.timestamp)}</a>],
          ['Partition', (row) => row.partition, 'number'],
          ['Offset', (row) => row.offset, 'number'],
          ['Key', (row) => <span class="key">{cellOf(row.key)}</span>],
          ...values,
        ]}
      />
    </div>
  );
}

function ColumnPicker({
  messages,
  chosen,
}: {
  messages: readonly Message[];
  chosen: readonly string[];
}) {
  const [paths, setPaths] = useState<string[]>();
  const open = (): void =>
    setPaths(
      [...new Set([...chosen, ...messages.flatMap(fieldsIn).map(([path]) => path)])].slice(
        0,
        FIELDS_MAX,
      ),
    );
  const toggle = (path: string): void =>
    setParameters({
      columns: (chosen.includes(path)
        ? chosen.filter((each) => each !== path)
        : [...chosen, path]
      ).join('\n'),
    });
  return (
    <>
      <button type="button" onClick={open}>
        Columns
      </button>
      {paths && (
        <Dialog title="Columns" onClose={() => setPaths(undefined)}>
          <p class="muted">
            {paths.length > 0
              ? 'Show these fields instead of the whole value.'
              : 'The values on this page have no fields.'}
          </p>
          {paths.map((path) => (
            <label key={path} class="check">
              <input
                type="checkbox"
                checked={chosen.includes(path)}
                onChange={() => toggle(path)}
              />
              {path}
            </label>
          ))}
        </Dialog>
      )}
    </>
  );
}

function fieldsIn({ value }: Message): [string, string][] {
  return fieldsOf(parseExactly(value?.text ?? ''));
}

function cellOf(content: Content | null) {
  if (content === null || content.text === '')
    return <i class="muted">{content === null ? 'null' : 'empty'}</i>;
  return (
    <>
      {content.format !== 'text' && <span class="badge">{content.format}</span>}{' '}
      {content.text.slice(0, CELL_LENGTH_MAX)}
    </>
  );
}

function summaryOf({ messages, scannedCount, totalCount }: Reading): string {
  return `${count(messages.length)} shown, ${count(scannedCount)}${totalCount > 0 ? ` of ${count(totalCount)}` : ''} scanned`;
}

function Pager({ query, next }: { query: Query; next: Reading['next'] }) {
  return (
    <div class="row end">
      {query.cursor && (
        <a class="button" href={linkWith({ cursor: '' })}>
          First page
        </a>
      )}
      {next && (
        <a class="button" href={linkWith({ cursor: cursorText(next) })}>
          Next page
        </a>
      )}
    </div>
  );
}
