/** The parts that pages are made of. */
import type { ComponentChildren } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { currentPath, link, parameter } from '../state/location.ts';

export interface Parent {
  readonly children?: ComponentChildren;
}

/** Its children are the page's actions. */
export function Heading({
  title,
  section,
  about,
  children,
}: Parent & { title: string; section?: string; about?: string }) {
  useLayoutEffect(() => {
    document.title = `${title} · Odradek`;
  }, [title]);
  return (
    <div class="heading">
      <div>
        {section && <a href={link([section.toLowerCase()])}>‹ {section}</a>}
        <h1>{title}</h1>
        {about && <p class="muted">{about}</p>}
      </div>
      <div class="row">{children}</div>
    </div>
  );
}

/** `more` is a link beside the title. */
export function Card({
  title,
  more,
  children,
}: Parent & { title: string; more?: readonly [text: string, href: string] }) {
  return (
    <section class="card">
      <div class="row apart">
        <h2>{title}</h2>
        {more && <a href={more[1]}>{more[0]}</a>}
      </div>
      {children}
    </section>
  );
}

export function Figures({ of }: { of: Record<string, ComponentChildren> }) {
  return (
    <dl class="figures">
      {Object.entries(of).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

export function Tabs({ of }: { of: Record<string, ComponentChildren> }) {
  const names = Object.keys(of).filter((name) => of[name]);
  const current = names.find((name) => name.toLowerCase() === parameter('tab')) ?? names[0] ?? '';
  return (
    <>
      <nav class="tabs" aria-label="Views">
        {names.map((name) => (
          <a
            key={name}
            href={link(currentPath(), { tab: name.toLowerCase() })}
            aria-current={name === current && 'page'}
          >
            {name}
          </a>
        ))}
      </nav>
      <div key={current} class="stack">
        {of[current]}
      </div>
    </>
  );
}

export function Failure({ error }: { error: string | undefined }) {
  return error ? (
    <p class="notice bad" role="alert">
      {error}
    </p>
  ) : null;
}

export function Empty({ title, text = '' }: { title: string; text?: string }) {
  return (
    <div class="card empty">
      <strong>{title}</strong>
      <p class="muted">
        <Prose text={text} />
      </p>
    </div>
  );
}

/** Shows what is between backticks as code. */
export function Prose({ text }: { text: string }) {
  return (
    <>{text.split('`').map((part, index) => (index % 2 === 0 ? part : <code>{part}</code>))}</>
  );
}

const tones = {
  good: /^(stable|running|healthy|online|leader|allow|in sync|done|mirroring)$/i,
  bad: /^(damaged|dead|refuses writes|failed|fenced|offline|unreachable|critical|deny|overdue|data lost)$/i,
  warning:
    /rebalanc|reconciling|assign|warning|under-|paused|restarting|behind|not.?ready|problems|unknown|cordoned|doubt|stalled|^retrying$|^waiting$/i,
};

export function Badge({ text }: { text: string }) {
  const [tone = ''] = Object.entries(tones).find(([, words]) => words.test(text)) ?? [];
  return <span class={`badge ${tone}`}>{text}</span>;
}

export function Code({ text }: { text: string }) {
  return <pre tabIndex={0}>{text}</pre>;
}

export function LinkTo({ section, name }: { section: string; name: string | number }) {
  return (
    <a class="name" href={link([section, name])}>
      {name}
    </a>
  );
}
