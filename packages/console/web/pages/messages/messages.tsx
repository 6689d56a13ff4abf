/** The messages of a topic. */
import { useLayoutEffect, useState } from 'preact/hooks';
import type { Content, Message } from '../../../src/messages/message.ts';
import { count, time } from '../../components/format.ts';
import { Failure } from '../../components/layout.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { events } from '../../state/api.ts';
import { useEvent, useSession } from '../../state/hooks.ts';
import { linkWith, parameter } from '../../state/location.ts';
import { ColumnPicker } from './columns.tsx';
import { Details } from './details.tsx';
import { withPictures } from './editing.ts';
import { Export } from './export.tsx';
import { Pager } from './pager.tsx';
import { currentQuery, type Reading, useReading } from './reading.ts';
import { Replay } from './replay.tsx';
import { SearchForm } from './search-form.tsx';

const CELL_LENGTH_MAX = 200;

interface Props {
  readonly topic: string;
  readonly topicId?: string | undefined;
  readonly mayResend?: boolean;
  readonly fields?: readonly string[];
}

export function Messages({ topic, topicId, mayResend = false, fields = [] }: Props) {
  const query = currentQuery(topic);
  const chosen = parameter('columns') ? parameter('columns').split('\n') : fields;
  const [columns, setColumns] = useState(chosen);
  const reading = useReading({ ...query, columns: [...columns] }, topicId);
  const { messages, isRunning, next } = reading;
  const isLive = query.from === 'live';
  useEvent(events, 'change', () => isLive || reading.restart());
  // A new column repeats the search only if the previews may lack it.
  const lacksColumn =
    chosen.some((path) => !columns.includes(path)) && messages.some((each) => each.hasMoreFields);
  useLayoutEffect(() => {
    if (lacksColumn) setColumns(chosen);
  });
  const { isReadOnly } = useSession();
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
        {!isReadOnly && <Replay query={query} topicId={topicId} messages={messages} />}
      </div>
      <Failure error={reading.error} />
      {reading.warning && <p class="notice warning">{reading.warning}</p>}
      {reading.delay && <p class="notice">{reading.delay}</p>}
      {(messages.length > 0 || (isLive && reading.hasAnswer) || !(isRunning || reading.error)) && (
        <MessageTable
          messages={messages}
          fields={chosen}
          hint={isLive ? 'New messages appear here as they arrive.' : hint}
        />
      )}
      <Pager query={query} next={next} />
      {parameter('message') && (
        <Details
          query={query}
          topicId={topicId}
          place={parameter('message')}
          mayResend={mayResend}
        />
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
    fields: new Map(each.fields),
  }));
  const values: Column<(typeof rows)[number]>[] =
    fields.length === 0
      ? [['Value', undefined, (row) => cellOf(row.value), 'code']]
      : fields.map((path) => [
          path,
          undefined,
          (row) => <span class="key">{row.fields.get(path)}</span>,
        ]);
  return (
    <div class="messages">
      <Table
        of="messages"
        rows={rows}
        hint={hint}
        keyOf={({ place }) => place}
        columns={[
          [
            'Time',
            undefined,
            (row) => <a href={linkWith({ message: row.place })}>{time(row.timestamp)}</a>,
          ],
          ['Partition', undefined, (row) => row.partition, 'number'],
          ['Offset', undefined, (row) => row.offset, 'number'],
          ['Key', undefined, (row) => <span class="key">{cellOf(row.key)}</span>],
          ...values,
        ]}
      />
    </div>
  );
}

function cellOf(content: Content | null) {
  if (content === null || content.text === '')
    return <i class="muted">{content === null ? 'null' : 'empty'}</i>;
  return (
    <>
      {content.format !== 'text' && <span class="badge">{content.format}</span>}{' '}
      {withPictures(content.text.slice(0, CELL_LENGTH_MAX))}
    </>
  );
}

function summaryOf({ messages, scannedCount, totalCount }: Reading): string {
  // The total counts offsets, and markers or compaction leave some of them without a message.
  const total = ` of ${scannedCount < totalCount ? 'up to ' : ''}${count(totalCount)}`;
  return `${count(messages.length)} shown, ${count(scannedCount)}${totalCount > 0 ? total : ''} scanned`;
}
