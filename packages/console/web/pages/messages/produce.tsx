/** Sends a new message, or an existing one again. What is not edited keeps its exact bytes. */
import type { Content, Message } from '../../../src/messages/message.ts';
import { pairsOf } from '../../components/format.ts';
import { Action, Field, numberIn, type Values } from '../../components/forms.tsx';
import { call, type Input } from '../../state/api.ts';
import { setParameters } from '../../state/location.ts';

type Encoded = Input<'produce'>['value'];

const encodings = {
  text: 'Text',
  json: 'JSON',
  schema: 'JSON, with the latest schema',
  base64: 'Base64',
  null: 'Null',
};

export function Produce({ topic, original }: { topic: string; original?: Message }) {
  const headerLines =
    original?.headers.map(({ key, value }) => `${key}=${value?.text ?? ''}`).join('\n') ?? '';
  const partOf = (values: Values, part: 'key' | 'value'): Encoded => {
    const [text, encoding] = [values(part), values(`${part}Encoding`) as Encoded['encoding']];
    const before = editable(original?.[part]);
    if (original && encoding === before.encoding && isUnchanged(text, before.text))
      return exact(original[part]);
    if (encoding === 'null' && text !== '')
      throw new Error(`A null ${part} has no text. Clear it, or choose another encoding.`);
    return { text, encoding: part === 'key' && text === '' ? 'null' : encoding };
  };
  const send = async (values: Values): Promise<string> => {
    const headers =
      original && isUnchanged(values('headers'), headerLines)
        ? original.headers.map(({ key, value }) => ({ key, value: exact(value) }))
        : pairsOf(values('headers')).map(([key, text]) => ({
            key,
            value: { encoding: 'text', text } as const,
          }));
    const { partition, offset } = await call('produce', {
      topic: values('topic') || topic,
      partition: numberIn(values('partition')),
      key: partOf(values, 'key'),
      value: partOf(values, 'value'),
      headers,
    });
    setParameters({ message: '' });
    return `Sent to partition ${partition}, offset ${offset}`;
  };
  const [key, value] = [editable(original?.key), editable(original?.value)];
  return (
    <Action label={original ? 'Send again' : 'Send message'} tone="primary" submit={send}>
      {original && <Field name="topic" label="Topic" value={topic} required />}
      <Field name="value" label="Value" type="lines" value={value.text} />
      <Field
        name="key"
        label="Key"
        type="lines"
        value={key.text}
        hint="Optional. Messages with the same key stay in order."
      />
      <div class="columns">
        <Field
          name="valueEncoding"
          label="Value encoding"
          choices={encodings}
          value={value.encoding}
        />
        <Field name="keyEncoding" label="Key encoding" choices={encodings} value={key.encoding} />
      </div>
      <Field
        name="headers"
        label="Headers"
        type="lines"
        value={headerLines}
        hint="One name=value on each line."
      />
      <Field name="partition" label="Partition" type="number" placeholder="Chosen by the key" />
    </Action>
  );
}

function editable(content: Content | null = { format: 'text', text: '' }): Encoded {
  return content?.format === 'text' || content?.format === 'schema'
    ? { encoding: content.format, text: content.text }
    : exact(content);
}

function exact(content: Content | null): Encoded {
  return { encoding: content === null ? 'null' : 'base64', text: content?.base64 ?? '' };
}

/** A text area normalizes line ends. */
function isUnchanged(edited: string, before: string): boolean {
  return edited === before.replaceAll(/\r\n?/g, '\n');
}
