/** One whole message. */
import { useState } from 'preact/hooks';
import type { Content } from '../../../src/messages/message.ts';
import { bytes, indented, parseExactly, time } from '../../components/format.ts';
import { Dialog } from '../../components/forms.tsx';
import { Code, Empty, Failure } from '../../components/layout.tsx';
import { Table } from '../../components/table.tsx';
import { setParameters } from '../../state/location.ts';
import { Produce } from './produce.tsx';
import { type Query, useReading } from './reading.ts';

const HIGHLIGHT_LENGTH_MAX = 50_000;

export function Details({
  query,
  place,
  mayResend,
}: {
  query: Query;
  place: string;
  mayResend: boolean;
}) {
  const [partition = 0, at = 0] = place.split('-').map(Number);
  const { messages, isRunning, error } = useReading({
    ...query,
    partition,
    at,
    from: 'offset',
    cursor: undefined,
    text: '',
    expression: '',
    exportCount: 1,
  });
  const message = messages.find(({ offset }) => offset === at);
  return (
    <Dialog
      isDrawer
      title={`Partition ${partition}, offset ${at}`}
      onClose={() => setParameters({ message: '' })}
    >
      <Failure error={error} />
      {!message && !isRunning && !error && (
        <Empty
          title="There is no message at this offset"
          text="It may have been deleted or compacted."
        />
      )}
      {message && (
        <>
          <div class="row">
            <span class="muted grow">
              {time(message.timestamp)} ({message.timestamp})
            </span>
            {mayResend && <Produce topic={query.topic} original={message} />}
          </div>
          <Part title="Key" content={message.key} />
          <Part title="Value" content={message.value} />
          {message.headers.length > 0 && (
            <Table
              of="headers"
              rows={message.headers}
              columns={[
                ['Header', ({ key }) => key],
                ['Value', ({ value }) => value?.text ?? <i>null</i>, 'wide'],
              ]}
            />
          )}
        </>
      )}
    </Dialog>
  );
}

function Part({ title, content }: { title: string; content: Content | null }) {
  const [isRaw, setRaw] = useState(false);
  if (content === null)
    return (
      <h3>
        {title} <span class="badge">null</span>
      </h3>
    );
  const { text, format, schemaId, base64 } = content;
  const isJson = typeof parseExactly(text) === 'object' && /^\s*[[{]/.test(text);
  return (
    <>
      <div class="row">
        <h3>{title}</h3>
        <span class="badge">
          {isJson && format === 'text' ? 'JSON' : format} {schemaId}
        </span>
        <span class="muted grow">{base64 !== undefined && bytes(atob(base64).length)}</span>
        {isJson && (
          <button type="button" class="quiet" onClick={() => setRaw(!isRaw)}>
            {isRaw ? 'Formatted' : 'Unformatted'}
          </button>
        )}
        {isSecureContext && (
          <button
            type="button"
            class="quiet"
            aria-label={`Copy ${title}`}
            onClick={() => void navigator.clipboard.writeText(text)}
          >
            Copy
          </button>
        )}
      </div>
      {isJson && !isRaw ? <Json text={indented(text)} /> : <Code text={text} />}
    </>
  );
}

function Json({ text }: { text: string }) {
  if (text.length > HIGHLIGHT_LENGTH_MAX) return <Code text={text} />;
  const pieces = text.split(/("(?:[^"\\]|\\.)*":?)/);
  return (
    <pre tabIndex={0}>
      {pieces.map((piece, index) =>
        index % 2 === 0 ? (
          piece
        ) : (
          <span class={piece.endsWith(':') ? 'property' : 'string'}>{piece}</span>
        ),
      )}
    </pre>
  );
}
