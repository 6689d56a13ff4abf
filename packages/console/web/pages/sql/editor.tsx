/** A text area that completes topics, columns and keywords. */
import { type Completions, completionsAt, type Known, tablesIn } from '@odradek/sql/completion';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';

interface EditorProps {
  readonly text: string;
  readonly known: Known;
  /** Where the last query failed. */
  readonly errorIndex: number | undefined;
  readonly onChange: (text: string) => void;
  /** The statement names this topic, so its columns are wanted. */
  readonly onTable: (table: string) => void;
  readonly onSubmit: (text: string) => void;
}

/** The list of choices is open for the cursor at `end`. */
interface Menu {
  readonly end: number;
  readonly index: number;
}

const CHOICES_MAX = 8;
const OPENS_MENU = /(?:[\w."-]|\b(?:from|join) )$/i;

export function Editor({ text, known, errorIndex, onChange, onTable, onSubmit }: EditorProps) {
  const area = useRef<HTMLTextAreaElement>(null);
  const [menu, setMenu] = useState<Menu>();
  const { start, choices } = choicesAt(text, menu, known);
  const named = tablesIn(text).filter((table) => known.tables.includes(table));
  useEffect(() => named.forEach(onTable), [named.join()]);
  useLayoutEffect(() => {
    if (errorIndex === undefined) return;
    const length = /^(?:\w+|\S)/.exec(text.slice(errorIndex))?.[0].length ?? 0;
    area.current?.focus();
    area.current?.setSelectionRange(errorIndex, errorIndex + length);
  }, [errorIndex]);

  const choose = (choice: string): void => {
    area.current?.setSelectionRange(start, menu?.end ?? start);
    // The only way to change a text area that Undo can take back.
    document.execCommand('insertText', false, choice);
    setMenu(undefined);
  };
  const onKeyDown = (event: KeyboardEvent & { currentTarget: HTMLTextAreaElement }): void => {
    const { key, currentTarget } = event;
    const chosen = choices[menu?.index ?? -1];
    const step = { ArrowDown: 1, ArrowUp: choices.length - 1 }[key];
    if (key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      setMenu(undefined);
      onSubmit(currentTarget.value);
    } else if (key === ' ' && event.ctrlKey) setMenu({ end: currentTarget.selectionEnd, index: 0 });
    else if (chosen && key === 'Tab' && !event.shiftKey) choose(chosen.text);
    else if (chosen && menu && step !== undefined)
      setMenu({ ...menu, index: (menu.index + step) % choices.length });
    else return setMenu(undefined);
    event.preventDefault();
  };
  const onInput = ({ value, selectionEnd: end }: HTMLTextAreaElement): void => {
    onChange(value);
    setMenu(
      OPENS_MENU.test(value.slice(Math.max(0, end - 6), end)) ? { end, index: 0 } : undefined,
    );
  };
  return (
    <div class="editor">
      <textarea
        ref={area}
        aria-label="Statement"
        aria-autocomplete="list"
        aria-controls="sql-choices"
        aria-activedescendant={choices.length > 0 ? `sql-choice-${menu?.index}` : undefined}
        placeholder="SELECT country, sum(total) FROM orders GROUP BY country"
        spellcheck={false}
        autocapitalize="off"
        value={text}
        onInput={({ currentTarget }) => onInput(currentTarget)}
        onKeyDown={onKeyDown}
        onBlur={() => setMenu(undefined)}
        onClick={() => setMenu(undefined)}
      />
      <ChoiceList
        before={text.slice(0, start)}
        choices={choices}
        index={menu?.index}
        onChoose={choose}
      />
    </div>
  );
}

interface ChoiceListProps extends Pick<Completions, 'choices'> {
  /** A hidden copy of the text before the word puts the list below that word. */
  readonly before: string;
  readonly index: number | undefined;
  readonly onChoose: (text: string) => void;
}

function ChoiceList({ before, choices, index: chosen, onChoose }: ChoiceListProps) {
  return (
    <div class="copy" hidden={choices.length === 0}>
      <span aria-hidden="true">{before}</span>
      <span class="anchor">
        <div id="sql-choices" role="listbox" aria-label="Completions">
          {choices.map(({ text, kind }, index) => (
            <div
              key={text}
              id={`sql-choice-${index}`}
              role="option"
              tabIndex={-1}
              aria-selected={index === chosen}
              onMouseDown={(event) => {
                event.preventDefault();
                onChoose(text);
              }}
            >
              {text} <small>{kind}</small>
            </div>
          ))}
        </div>
      </span>
    </div>
  );
}

function choicesAt(text: string, menu: Menu | undefined, known: Known): Completions {
  if (menu === undefined) return { start: 0, choices: [] };
  const { start, choices } = completionsAt(text, menu.end, known);
  const typed = text.slice(start, menu.end).toLowerCase();
  return {
    start,
    choices: choices.filter((choice) => choice.text.toLowerCase() !== typed).slice(0, CHOICES_MAX),
  };
}
