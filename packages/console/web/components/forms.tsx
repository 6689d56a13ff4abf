/** Fields, forms and dialogs. */
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { announceChange, useSession, useTask } from '../state/hooks.ts';
import { Failure, type Parent, Prose } from './layout.tsx';

/** Returns the text of a field. */
export type Values = (name: string) => string;

interface FieldProps {
  readonly label: string;
  readonly name: string;
  /** The initial one. */
  readonly value?: string | number | null | undefined;
  readonly type?: 'text' | 'number' | 'password' | 'search' | 'datetime-local' | 'lines';
  /** Values, or values with their labels. */
  readonly choices?: readonly string[] | Readonly<Record<string, string>> | undefined;
  readonly hint?: string | null;
  readonly placeholder?: string;
  readonly error?: string;
  readonly required?: boolean;
  readonly onChange?: (value: string) => void;
}

export function Field({
  label,
  value,
  type = 'text',
  choices,
  hint,
  error,
  onChange,
  ...rest
}: FieldProps) {
  const id = useId();
  const [text, setText] = useState(String(value ?? ''));
  useLayoutEffect(() => setText(String(value ?? '')), [value]);
  const onInput = ({ currentTarget }: { currentTarget: { value: string } }): void => {
    setText(currentTarget.value);
    onChange?.(currentTarget.value);
  };
  const shared = {
    ...rest,
    id,
    onInput,
    spellcheck: false,
    'aria-describedby': `${id}-hint`,
    'aria-invalid': Boolean(error),
  };
  const options: string[][] = Array.isArray(choices)
    ? choices.map((each) => [each, each])
    : Object.entries(choices ?? {});
  return (
    <div class={`field ${type}`}>
      <label for={id}>{label}</label>
      {choices && (
        <select {...shared}>
          {options.map(([key, title]) => (
            <option key={key} value={key} selected={key === text}>
              {title}
            </option>
          ))}
        </select>
      )}
      {!choices &&
        (type === 'lines' ? (
          <textarea {...shared} value={text} />
        ) : (
          <input {...shared} type={type as 'text'} step="any" value={text} />
        ))}
      <small id={`${id}-hint`}>
        {error && <strong>{error} </strong>}
        {hint && <Prose text={hint} />}
      </small>
    </div>
  );
}

export function numberIn(text: string): number | undefined {
  return text === '' ? undefined : Number(text);
}

export function valuesOf(form: HTMLFormElement): Values {
  const entries = new FormData(form);
  return (name) => String(entries.get(name) ?? '');
}

interface FormProps extends Parent {
  readonly label: string;
  readonly tone?: 'primary' | 'danger' | undefined;
  readonly submit: (values: Values) => Promise<unknown>;
}

export function Form({ label, tone = 'primary', submit, children }: FormProps) {
  const { run, isBusy, error } = useTask();
  return (
    <form
      class="stack"
      onSubmit={(event) => {
        event.preventDefault();
        run(() => submit(valuesOf(event.currentTarget)));
      }}
    >
      {children}
      <Failure error={error} />
      <div class="row end">
        <button type="submit" class={tone} aria-busy={isBusy}>
          {label}
        </button>
      </div>
    </form>
  );
}

export function Dialog({
  title,
  onClose,
  isDrawer,
  children,
}: Parent & { title: string; onClose: () => void; isDrawer?: boolean }) {
  const element = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const opener = document.activeElement;
    element.current?.showModal();
    element.current?.querySelector<HTMLElement>('input, select, textarea')?.focus();
    return () => queueMicrotask(() => opener instanceof HTMLElement && opener.focus());
  }, []);
  return (
    <dialog ref={element} class={isDrawer ? 'drawer' : ''} aria-label={title} onClose={onClose}>
      <div class="stack">
        <div class="row">
          <h2 class="grow">{title}</h2>
          <button type="button" class="quiet" aria-label="Close" onClick={onClose}>
            ✕
          </button>
        </div>
        {children}
      </div>
    </dialog>
  );
}

interface ActionProps<Target> extends Omit<FormProps, 'submit'> {
  /** Identifies what is changed. The page goes on refreshing, so `submit` gets it as it was on opening. */
  readonly target?: Target | undefined;
  readonly submit: (values: Values, target: Target | undefined) => Promise<unknown>;
  readonly title?: string;
  readonly isAllowed?: boolean;
  /** A name that the user has to type, for what cannot be undone. */
  readonly confirm?: string;
}

/** A button that opens a form for a change. If `submit` resolves with a text, that is announced. */
export function Action<Target>({
  label,
  title = label,
  tone,
  isAllowed = true,
  confirm,
  target,
  submit,
  children,
}: ActionProps<Target>) {
  const [opened, setOpened] = useState<{ target: Target | undefined }>();
  if (useSession().isReadOnly || !isAllowed) return null;
  const finish = async (values: Values): Promise<void> => {
    if (confirm !== undefined && values('confirm') !== confirm)
      throw new Error(`The name is not ${confirm}.`);
    const result = await submit(values, opened?.target);
    setOpened(undefined);
    announceChange(typeof result === 'string' ? result : `${title}: done`);
  };
  return (
    <>
      <button type="button" class={tone} aria-label={title} onClick={() => setOpened({ target })}>
        {label}
      </button>
      {opened && (
        <Dialog title={title} onClose={() => setOpened(undefined)}>
          <Form label={label === 'Edit' ? 'Save' : label} tone={tone} submit={finish}>
            {children}
            {confirm !== undefined && (
              <Field name="confirm" label={`Type ${confirm} to confirm`} required />
            )}
          </Form>
        </Dialog>
      )}
    </>
  );
}
