/** Sends a new message, or an existing one again. */
import { useState } from 'preact/hooks';
import type { Message } from '../../../src/messages/message.ts';
import { Action, Field, numberIn, type Values } from '../../components/forms.tsx';
import { call } from '../../state/api.ts';
import { setParameters } from '../../state/location.ts';
import { type Encoded, editable, edited, editedHeaders, headerLine } from './editing.ts';
import { SchemaChoice, SchemaNotice, schemaIn } from './schema-choice.tsx';

type Part = 'key' | 'value';

interface Props {
  readonly topic: string;
  readonly original?: Message | undefined;
}

const encodings: Record<Encoded['encoding'], string> = {
  text: 'Text',
  json: 'JSON',
  schema: 'JSON, with a chosen schema',
  'latin-1': 'Text in Latin-1',
  int32: 'Integer of 4 bytes',
  int64: 'Integer of 8 bytes',
  double: 'Float of 8 bytes',
  hex: 'Hex',
  base64: 'Base64',
  null: 'Null',
};

export function Produce({ topic, topicId, original }: Props & { topicId: string | undefined }) {
  const send = async (values: Values, openedId: string | undefined): Promise<string> => {
    const destination = values('topic') || topic;
    const { partition, offset } = await call('produce', {
      topic: destination,
      topicId: destination === topic ? openedId : undefined,
      partition: numberIn(values('partition')),
      key: partIn(values, 'key', original),
      value: partIn(values, 'value', original),
      headers: editedHeaders(original?.headers ?? [], values('headers')),
    });
    setParameters({ message: '' });
    return `Sent to partition ${partition}, offset ${offset}`;
  };
  return (
    <Action
      label={original ? 'Send again' : 'Send message'}
      tone="primary"
      target={topicId}
      submit={send}
    >
      <Fields topic={topic} original={original} />
    </Action>
  );
}

function Fields({ topic, original }: Props) {
  const [target, setTarget] = useState(topic);
  const [key, value] = [initial('key', original), initial('value', original)];
  const [chosen, choose] = useState({ value: value.encoding, key: key.encoding });
  const encodingField = (part: Part, label: string, { encoding }: typeof key) => (
    <Field
      name={`${part}Encoding`}
      label={label}
      choices={encoding === 'own' ? { own: 'JSON, with its own schema', ...encodings } : encodings}
      value={encoding}
      onChange={(each) => choose({ ...chosen, [part]: each })}
    />
  );
  return (
    <>
      {original && <Field name="topic" label="Topic" value={topic} onChange={setTarget} required />}
      <Field name="value" label="Value" type="lines" value={value.text} />
      <Field
        name="key"
        label="Key"
        type="lines"
        value={key.text}
        hint="Optional. It chooses the partition as Java's clients do. For keys that librdkafka writes, as from Python, name the partition."
      />
      <div class="columns">
        {encodingField('value', 'Value encoding', value)}
        {encodingField('key', 'Key encoding', key)}
      </div>
      {!['schema', 'own', 'null'].includes(chosen.value) && <SchemaNotice topic={target} />}
      {chosen.value === 'schema' && <SchemaChoice topic={target} part="value" />}
      {chosen.key === 'schema' && <SchemaChoice topic={target} part="key" />}
      <Field
        name="headers"
        label="Headers"
        type="lines"
        value={original?.headers.map(headerLine).join('\n')}
        hint={`One name=value on each line.${original ? ' A number or hex stays one when you edit it.' : ''}`}
      />
      <Field
        name="partition"
        label="Partition"
        type="number"
        value={target === topic ? original?.partition : ''}
        placeholder="Chosen by the key"
      />
    </>
  );
}

function initial(part: Part, original: Message | undefined): { encoding: string; text: string } {
  if (original === undefined) return { encoding: 'text', text: '' };
  const { encoding, text } = editable(original[part]);
  return { encoding: encoding === 'schema' ? 'own' : encoding, text };
}

function partIn(values: Values, part: Part, original: Message | undefined): Encoded {
  const [text, encoding] = [values(part), values(`${part}Encoding`)];
  if (encoding === 'null' && text !== '')
    throw new Error(`A null ${part} has no text. Clear it, or choose another encoding.`);
  const isCleared = part === 'key' && text === '' && initial(part, original).text !== '';
  if (original && !isCleared && encoding === initial(part, original).encoding)
    return edited(original[part], text);
  if (part === 'key' && text === '') return { encoding: 'null', text };
  return { encoding: encoding as Encoded['encoding'], text, ...schemaIn(values, part) };
}
