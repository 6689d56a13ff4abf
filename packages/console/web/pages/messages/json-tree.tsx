/** JSON that folds. Only what is open is on the page, so that the size of a value does not matter. */
import { useState } from 'preact/hooks';
import { count } from '../../components/format.ts';

interface NodeProps {
  readonly name?: string | undefined;
  /** From `parseExactly`. */
  readonly value: unknown;
  /** How many levels are open at first. */
  readonly openDepth: number;
}

const CHILDREN_AT_ONCE = 100;
const STRING_LENGTH_AT_ONCE = 2000;
const json = JSON as JSON & { isRawJSON?(value: unknown): boolean };

export function JsonTree({ value, openDepth }: NodeProps) {
  return (
    <div class="json-tree" tabIndex={0}>
      <Node value={value} openDepth={openDepth} />
    </div>
  );
}

/** Long text, a piece at a time. */
export function LongText({ text, lengthAtOnce }: { text: string; lengthAtOnce: number }) {
  const [length, setLength] = useState(lengthAtOnce);
  return (
    <>
      {text.slice(0, length)}
      <More left={text.length - length} of="characters" onClick={() => setLength(length * 4)} />
    </>
  );
}

function Node({ name, value, openDepth }: NodeProps) {
  const [isOpen, setOpen] = useState(openDepth > 0);
  const [shownCount, setShownCount] = useState(CHILDREN_AT_ONCE);
  const label = name !== undefined && <span class="property">{name}: </span>;
  const isParent = typeof value === 'object' && value !== null && !json.isRawJSON?.(value);
  const keys = isParent ? Object.keys(value) : [];
  if (!isParent || keys.length === 0)
    return (
      <div>
        {label}
        <span class={typeof value === 'string' ? 'string' : ''}>
          <LongText text={JSON.stringify(value)} lengthAtOnce={STRING_LENGTH_AT_ONCE} />
        </span>
      </div>
    );
  const isArray = Array.isArray(value);
  const unit = isArray ? 'item' : 'field';
  const size = `${count(keys.length)} ${unit}${keys.length === 1 ? '' : 's'}`;
  return (
    <div>
      <button type="button" class="fold" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {label}
        <span class="muted">{isArray ? `[${size}]` : `{${size}}`}</span>
      </button>
      {isOpen && (
        <div class="branch">
          {keys.slice(0, shownCount).map((key) => (
            <Node
              key={key}
              name={isArray ? key : JSON.stringify(key)}
              value={Reflect.get(value, key)}
              openDepth={openDepth - 1}
            />
          ))}
          <More
            left={keys.length - shownCount}
            of={`${unit}s`}
            onClick={() => setShownCount(shownCount * 2)}
          />
        </div>
      )}
    </div>
  );
}

function More({ left, of, onClick }: { left: number; of: string; onClick: () => void }) {
  if (left <= 0) return null;
  return (
    <button type="button" class="more" onClick={onClick}>
      Show more ({of} left: {count(left)})
    </button>
  );
}
