/** Saves the matches of the current search as a file. */
import { useEffect, useState } from 'preact/hooks';
import type { Message } from '../../../src/messages/message.ts';
import { count } from '../../components/format.ts';
import { Dialog, Field, Form, type Values } from '../../components/forms.tsx';
import { readMessages } from '../../state/api.ts';
import type { Query } from './reading.ts';

const COUNT_MAX = 100_000;

export function Export({ query }: { query: Query }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button type="button" disabled={query.from === 'live'} onClick={() => setOpen(true)}>
        Export
      </button>
      {isOpen && (
        <Dialog title="Export" onClose={() => setOpen(false)}>
          <ExportForm query={query} />
        </Dialog>
      )}
    </>
  );
}

function ExportForm({ query }: { query: Query }) {
  const [status, setStatus] = useState(
    `Saves up to ${count(COUNT_MAX)} matches of this search, from the oldest on.`,
  );
  const [closing] = useState(() => new AbortController());
  useEffect(() => () => closing.abort(), []);
  const save = async (values: Values): Promise<void> => {
    const isCsv = values('format') === 'csv';
    const lines = isCsv ? ['\ufeffpartition,offset,timestamp,key,value,headers\r\n'] : [];
    for await (const { messages, scannedCount, warning = '' } of readMessages(
      { ...query, cursor: undefined, exportCount: COUNT_MAX },
      closing.signal,
    )) {
      lines.push(...messages.map((each) => (isCsv ? csvLine(each) : `${JSON.stringify(each)}\n`)));
      setStatus(
        `${count(lines.length - Number(isCsv))} exported, ${count(scannedCount)} scanned. ${warning}`,
      );
    }
    const href = URL.createObjectURL(new Blob(lines));
    Object.assign(document.createElement('a'), {
      href,
      download: `${query.topic}.${values('format')}`,
    }).click();
    URL.revokeObjectURL(href);
  };
  return (
    <Form label="Download" submit={save}>
      <Field name="format" label="Format" choices={{ jsonl: 'JSON Lines', csv: 'CSV' }} />
      <p class="muted" role="status">
        {status}
      </p>
    </Form>
  );
}

/** The apostrophe keeps spreadsheets from running a cell as a formula. */
function csvLine({ partition, offset, timestamp, key, value, headers }: Message): string {
  const texts = [
    key?.text,
    value?.text,
    JSON.stringify(headers.map((each) => [each.key, each.value?.text])),
  ];
  const cells = texts.map((text) =>
    text === undefined ? '' : `"${text.replace(/^\s*[=+\-@]/, "'$&").replaceAll('"', '""')}"`,
  );
  return `${[partition, offset, timestamp, ...cells].join(',')}\r\n`;
}
