/** Where to start reading, and what to look for. */
import { useLayoutEffect, useState } from 'preact/hooks';
import { time } from '../../components/format.ts';
import { Field, valuesOf } from '../../components/forms.tsx';
import { numberParameter, parameter, setParameters } from '../../state/location.ts';

const starts = {
  '': 'Newest first',
  oldest: 'Oldest first',
  live: 'Live',
  time: 'From a time',
  offset: 'From an offset',
};
const formats = { '': 'Automatic', text: 'Text', integer: 'Integer', float: 'Float', hex: 'Hex' };
const advanced = ['expression', 'keyFormat', 'valueFormat', 'isolation'];
const HOUR_MS = 3_600_000;

export function SearchForm({ onSearch }: { onSearch: () => void }) {
  const from = parameter('from');
  const hasAdvanced = advanced.some(parameter) || (parameter('until') !== '' && from !== 'time');
  const [isOpen, setOpen] = useState(hasAdvanced);
  useLayoutEffect(() => setOpen((was) => was || hasAdvanced), [hasAdvanced]);

  const search = (form: HTMLFormElement): void => {
    const values = valuesOf(form);
    const given = ['text', 'partition', ...advanced].map((name) => [name, values(name)]);
    setParameters({
      ...Object.fromEntries(given),
      cursor: '',
      at: from === 'time' ? Date.parse(values('at')) : values('at'),
      until: values('until') && Date.parse(values('until')),
    });
    onSearch();
  };
  return (
    <form
      class="stack"
      onSubmit={(event) => {
        event.preventDefault();
        search(event.currentTarget);
      }}
    >
      <div class="row fields">
        <Field {...field('from')} label="Show" choices={starts} onChange={start} />
        {from === 'time' && (
          <Field
            name="at"
            label="Local time"
            type="datetime-local"
            value={localTime(numberParameter('at') ?? 0)}
            required
          />
        )}
        {from === 'time' && <Until />}
        {from === 'offset' && (
          <Field {...field('at')} label="Offset" type="number" placeholder="0" />
        )}
        <Field {...field('partition')} label="Partition" type="number" placeholder="All" />
        <Field
          {...field('text')}
          label="Contains"
          type="search"
          placeholder="Text in the key, value or headers"
        />
        <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          Advanced
        </button>
        <button type="submit" class="primary">
          Search
        </button>
      </div>
      <div class="row fields" hidden={!isOpen}>
        <AdvancedFields hasUntil={from !== 'time' && from !== 'live'} />
      </div>
    </form>
  );
}

function AdvancedFields({ hasUntil }: { hasUntil: boolean }) {
  return (
    <>
      <Field
        {...field('expression')}
        label="JavaScript expression"
        type="search"
        placeholder="value.total > 100 && headers.source === 'web'"
      />
      {hasUntil && <Until />}
      <Field {...field('keyFormat')} label="Key format" choices={formats} />
      <Field {...field('valueFormat')} label="Value format" choices={formats} />
      <Field
        {...field('isolation')}
        label="Transactions"
        choices={{ '': 'Committed', uncommitted: 'Also open and aborted' }}
      />
    </>
  );
}

function Until() {
  const until = numberParameter('until');
  return (
    <Field name="until" label="Until" type="datetime-local" value={until && localTime(until)} />
  );
}

function field(name: string) {
  return { name, value: parameter(name) };
}

function localTime(ms: number): string {
  return time(ms).replace(' ', 'T');
}

function start(from: string): void {
  setParameters({ from, cursor: '', at: from === 'time' ? Date.now() - HOUR_MS : '' });
}
