/** Links to other pages of messages. */
import { useRef } from 'preact/hooks';
import { linkWith, parameter } from '../../state/location.ts';
import { cursorText, type Query, type Reading } from './reading.ts';

const REMEMBERED_MAX = 1000;

export function Pager({ query, next }: { query: Query; next: Reading['next'] }) {
  const search = JSON.stringify({ ...query, cursor: undefined });
  // A cursor only leads onwards, so the way back is remembered.
  const trail = useRef({ search, cursors: [''] });
  if (trail.current.search !== search) trail.current = { search, cursors: [''] };
  const { cursors } = trail.current;
  const at = cursors.lastIndexOf(parameter('cursor'));
  const previous = cursors[at - 1];
  const remember = (): void => {
    const before = at < 0 ? [parameter('cursor')] : cursors.slice(0, at + 1);
    trail.current.cursors = [...before, cursorText(next)].slice(-REMEMBERED_MAX);
  };
  return (
    <div class="row end">
      {query.cursor && (
        <a class="button" href={linkWith({ cursor: '' })}>
          First page
        </a>
      )}
      {previous !== undefined && (
        <a class="button" href={linkWith({ cursor: previous })}>
          Previous page
        </a>
      )}
      {next && (
        <a class="button" href={linkWith({ cursor: cursorText(next) })} onClick={remember}>
          Next page
        </a>
      )}
    </div>
  );
}
