/** Sends dead letters back: chosen ones of this page, or all matches of the search. */
import { useEffect, useState } from 'preact/hooks';
import type { Message, Progress } from '../../../src/messages/message.ts';
import { count } from '../../components/format.ts';
import { Dialog, Field, Form, type Values } from '../../components/forms.tsx';
import { Failure } from '../../components/layout.tsx';
import { Table } from '../../components/table.tsx';
import { messageOf, readMessages } from '../../state/api.ts';
import { announceChange } from '../../state/hooks.ts';
import type { Query } from './reading.ts';

interface Props {
  readonly query: Query;
  readonly topicId: string | undefined;
  readonly messages: readonly Message[];
}

type Outcome = Partial<Progress> & { readonly isRunning: boolean; readonly error?: string };

const PREVIEW_LENGTH = 100;

export function Replay({ query, topicId, messages }: Props) {
  // The list stays as it was when the dialog was opened.
  const [listed, setListed] = useState<Omit<Props, 'query'>>();
  return (
    <>
      <button
        type="button"
        disabled={query.from === 'live' || messages.every((each) => each.isMasked)}
        onClick={() => setListed({ topicId, messages })}
      >
        Replay
      </button>
      {listed && (
        <Dialog title="Replay" onClose={() => setListed(undefined)}>
          <ReplayForm query={query} {...listed} />
        </Dialog>
      )}
    </>
  );
}

function ReplayForm({ query, topicId, messages }: Props) {
  const [scope, setScope] = useState('selected');
  const [outcome, setOutcome] = useState<Outcome>();
  const [stopping] = useState(() => new AbortController());
  useEffect(() => () => stopping.abort(), []);

  const send = async (values: Values): Promise<void> => {
    const places = messages
      .filter((_, index) => values(`message${index}`))
      .map(({ partition, offset }) => ({ partition, offset }));
    if (scope === 'selected' && places.length === 0)
      throw new Error('Select at least one message.');
    const replay = {
      topic: values('topic').trim() || undefined,
      sourceId: topicId,
      places: scope === 'selected' ? places : undefined,
      dropsErrorHeaders: values('errorHeaders') === 'drop',
    };
    let last: Progress | undefined;
    let error = '';
    try {
      for await (last of readMessages({ ...query, cursor: undefined, replay }, stopping.signal))
        setOutcome({ ...last, isRunning: true });
    } catch (cause) {
      // Nothing has been sent, so the form can be corrected.
      if (last === undefined) throw cause;
      error = `${stopping.signal.aborted ? 'It was stopped.' : messageOf(cause)} A few more messages than counted may have been sent.`;
    }
    setOutcome({ ...last, isRunning: false, error });
    announceChange(`Replay${error && ' stopped'}: ${summaryOf(last?.replayed)}`);
  };

  if (outcome) return <Result outcome={outcome} onStop={() => stopping.abort()} />;
  return (
    <Form label="Send" submit={send}>
      <Field
        name="scope"
        label="Messages"
        choices={{
          selected: 'Selected ones of this page',
          all: 'All matches of this search, on all pages',
        }}
        value="selected"
        onChange={setScope}
      />
      <div class="replay-choices" hidden={scope !== 'selected'}>
        {messages.map(({ partition, offset, origin, value }, index) => (
          <label class="check">
            <input type="checkbox" name={`message${index}`} />
            <span>
              {partition}-{offset}
            </span>
            {origin && <span class="badge">{origin}</span>}
            <span class="muted">{value?.text.slice(0, PREVIEW_LENGTH)}</span>
          </label>
        ))}
      </div>
      <Destination messages={messages} />
      <p class="muted">
        The messages also stay in this topic. Every consumer of the other topic gets the copies.
      </p>
    </Form>
  );
}

function Destination({ messages }: Pick<Props, 'messages'>) {
  const origins = [...new Set(messages.flatMap(({ origin }) => origin ?? []))];
  return (
    <>
      <Field
        name="topic"
        label="Send to"
        required={origins.length === 0}
        placeholder={origins.length === 0 ? '' : 'The original topic of each message'}
        hint={
          origins.length === 0
            ? 'These messages name no original topic.'
            : `This page has messages from ${origins.join(', ')}.`
        }
      />
      {origins.length > 0 && (
        <Field
          name="errorHeaders"
          label="Headers that describe the error"
          choices={{ keep: 'Keep', drop: 'Remove' }}
        />
      )}
    </>
  );
}

function Result({ outcome, onStop }: { outcome: Outcome; onStop: () => void }) {
  const { replayed, isRunning, warning, error } = outcome;
  const { failures = [], failedCount = 0 } = replayed ?? {};
  return (
    <>
      <div class="row">
        <strong class="grow" role="status" aria-busy={isRunning}>
          {isRunning ? 'So far' : 'Ended'}: {summaryOf(replayed)}
        </strong>
        {isRunning && (
          <button type="button" onClick={onStop}>
            Stop
          </button>
        )}
      </div>
      <Failure error={error} />
      {warning && <p class="notice warning">{warning}</p>}
      {failedCount > failures.length && <p class="muted">The first {failures.length} failures:</p>}
      {failures.length > 0 && (
        <Table
          of="failures"
          rows={failures}
          columns={[
            ['Message', 'partition', ({ partition, offset }) => `${partition}-${offset}`],
            ['Why it failed', 'reason', ({ reason }) => reason, 'wide'],
          ]}
        />
      )}
    </>
  );
}

function summaryOf(replayed: Progress['replayed']): string {
  const sent = replayed?.sent.map((each) => `${count(each.count)} sent to ${each.topic}`);
  return `${sent?.join(', ') || '0 sent'}, ${count(replayed?.failedCount ?? 0)} failed`;
}
