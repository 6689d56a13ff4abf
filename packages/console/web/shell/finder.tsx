/** Goes to a page, topic or group by its name. Ctrl+K opens it; "/" goes to the page's own filter. */
import { useState } from 'preact/hooks';
import { Dialog, Field } from '../components/forms.tsx';
import { useEvent, useQuery } from '../state/hooks.ts';
import { link } from '../state/location.ts';
import { sections } from './sections.ts';

export function Finder() {
  const [isOpen, setOpen] = useState(false);
  useEvent(window, 'keydown', (event: KeyboardEvent) => {
    const isTyping = document.activeElement?.matches('input, textarea, select');
    if (event.key === 'k' && (event.ctrlKey || event.metaKey)) setOpen(true);
    else if (event.key === '/' && !isTyping)
      document.querySelector<HTMLElement>('main [type=search]')?.focus();
    else return;
    event.preventDefault();
  });
  const close = (): void => setOpen(false);
  return (
    <>
      <button type="button" class="finder" onClick={() => setOpen(true)}>
        Go to… <kbd>Ctrl K</kbd>
      </button>
      {isOpen && (
        <Dialog title="Go to" onClose={close}>
          <Results close={close} />
        </Dialog>
      )}
    </>
  );
}

function Results({ close }: { close: () => void }) {
  const [filter, setFilter] = useState('');
  const { topics = [], groups = [] } = useQuery('names', { filter }, 0).value ?? {};
  const found = [
    ...sections.map(({ title, path }) => ({ name: title, kind: 'page', href: link([path]) })),
    ...topics.map((name) => ({ name, kind: 'topic', href: link(['topics', name]) })),
    ...groups.map((name) => ({ name, kind: 'group', href: link(['groups', name]) })),
  ].filter(({ name }) => name.toLowerCase().includes(filter.trim().toLowerCase()));
  return (
    <form
      class="stack"
      onSubmit={(event) => {
        event.preventDefault();
        event.currentTarget.querySelector('a')?.click();
      }}
    >
      <Field name="name" label="Page, topic or group" onChange={setFilter} />
      <div class="results">
        {found.map(({ name, kind, href }) => (
          <a key={href} href={href} onClick={close}>
            {name} <small>{kind}</small>
          </a>
        ))}
      </div>
    </form>
  );
}
