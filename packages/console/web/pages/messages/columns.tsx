/** Chooses the fields that are shown instead of the whole value. */
import { useState } from 'preact/hooks';
import type { Message } from '../../../src/messages/message.ts';
import { Dialog, Field, Form, type Values } from '../../components/forms.tsx';
import { setParameters } from '../../state/location.ts';

const OFFERED_MAX = 200;

export function ColumnPicker({
  messages,
  chosen,
}: {
  messages: readonly Message[];
  chosen: readonly string[];
}) {
  const [paths, setPaths] = useState<string[]>();
  const open = (): void => {
    const found = messages.flatMap(({ fields = [] }) => fields.map(([path]) => path));
    setPaths([...new Set([...chosen, ...found])]);
  };
  const choose = (all: readonly string[]): void =>
    setParameters({ columns: [...new Set(all)].join('\n') });
  const add = async (values: Values): Promise<void> => {
    choose([...chosen, values('path')]);
    setPaths(undefined);
  };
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
          {paths.slice(0, OFFERED_MAX).map((path) => (
            <label key={path} class="check">
              <input
                type="checkbox"
                checked={chosen.includes(path)}
                onChange={() =>
                  choose(
                    chosen.includes(path)
                      ? chosen.filter((each) => each !== path)
                      : [...chosen, path],
                  )
                }
              />
              {path}
            </label>
          ))}
          {(paths.length > OFFERED_MAX || messages.some((each) => each.hasMoreFields)) && (
            <Form label="Add" submit={add}>
              <Field
                name="path"
                label="Another field"
                hint="Not all are listed. Type a path such as `customer.city`."
                required
              />
            </Form>
          )}
        </Dialog>
      )}
    </>
  );
}
