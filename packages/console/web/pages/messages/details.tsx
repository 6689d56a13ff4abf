/** One whole message. */
import { useMemo, useState } from 'preact/hooks';
import type { Content } from '../../../src/messages/message.ts';
import { bytes, parseExactly, time } from '../../components/format.ts';
import { Dialog } from '../../components/forms.tsx';
import { Empty, Failure } from '../../components/layout.tsx';
import { Table } from '../../components/table.tsx';
import { setParameters } from '../../state/location.ts';
import { withPictures } from './editing.ts';
import { JsonTree, LongText } from './json-tree.tsx';
import { Produce } from './produce.tsx';
import { type Query, useReading } from './reading.ts';

/** Of longer JSON, only the first level is open. */
const OPEN_LENGTH_MAX = 5000;
const OPEN_DEPTH = 8;
const TEXT_LENGTH_AT_ONCE = 20_000;

interface Props {
  readonly query: Query;
  readonly topicId: string | undefined;
  readonly place: string;
  readonly mayResend: boolean;
}

export function Details({ query, topicId, place, mayResend }: Props) {
  const [partition = 0, at = 0] = place.split('-').map(Number);
  const { messages, isRunning, error, warning } = useReading({
    ...query,
    partition,
    at,
    from: 'offset',
    until: undefined,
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
      {!message && isRunning && (
        <div class="loading" role="status">
          Loading…
        </div>
      )}
      {!message && !isRunning && !error && (
        <Empty
          title="There is no message at this offset"
          text={(messages.length === 0 && warning) || 'It may have been deleted or compacted.'}
        />
      )}
      {message && (
        <>
          <div class="row">
            <span class="muted grow">
              {time(message.timestamp)} ({message.timestamp})
            </span>
            {message.isMasked ? (
              <span class="badge">masked</span>
            ) : (
              mayResend && <Produce topic={query.topic} topicId={topicId} original={message} />
            )}
          </div>
          <Part title="Key" content={message.key} />
          <Part title="Value" content={message.value} />
          {message.headers.length > 0 && (
            <Table
              of="headers"
              rows={message.headers}
              columns={[
                ['Header', 'key', ({ key }) => key],
                [
                  'Value',
                  'value',
                  ({ value }) => (value ? withPictures(value.text) : <i>null</i>),
                  'wide',
                ],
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
  const json = useMemo(
    () =>
      content && /^\s*[[{]/.test(content.text) ? parseExactly(content.text.trim()) : undefined,
    [content],
  );
  if (content === null)
    return (
      <h3>
        {title} <span class="badge">null</span>
      </h3>
    );
  const { text, format, schemaId, base64 } = content;
  const isJson = json !== undefined;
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
      {isJson && !isRaw ? (
        <JsonTree value={json} openDepth={text.length > OPEN_LENGTH_MAX ? 1 : OPEN_DEPTH} />
      ) : (
        <pre tabIndex={0}>
          <LongText text={withPictures(text)} lengthAtOnce={TEXT_LENGTH_AT_ONCE} />
        </pre>
      )}
    </>
  );
}
