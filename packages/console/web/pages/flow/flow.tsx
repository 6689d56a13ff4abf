/** A map of who writes and reads which topic. */
import { Lag, Loaded, waitText } from '../../components/facts.tsx';
import { bytes, count, rate } from '../../components/format.ts';
import { Badge, Empty, Heading, LinkTo, type Parent } from '../../components/layout.tsx';
import { StaleInOutage } from '../../components/outage.tsx';
import { Filter } from '../../components/table.tsx';
import type { Output } from '../../state/api.ts';
import { useQuery } from '../../state/hooks.ts';
import { parameter } from '../../state/location.ts';
import { rowsOf } from './rows.ts';

type Flows = Output<'flow'>;
type Reader = Flows['readers'][number];
type View = Flows['views'][number];
/** The rows of a line's two ends. */
type Line = readonly [number | undefined, number | undefined];

const kinds: Readonly<Record<string, string>> = {
  sink: 'Sink connector',
  streams: 'Streams',
  share: 'Share group',
};

export function Flow() {
  return (
    <>
      <Heading title="Flow" about="Where data comes from, and who reads it." />
      <Filter label="Filter by any name" />
      <StaleInOutage effect="A connector or group may be missing, or be shown as running although no data flows.">
        <Loaded answer={useQuery('flow', { filter: parameter('filter') }, 5000)}>
          {(flows) => (
            <>
              {flows.connectError && (
                <p class="notice warning">Connectors are missing. {flows.connectError}</p>
              )}
              {flows.viewsError && (
                <p class="notice warning">
                  Views are missing, or shown as groups. {flows.viewsError}
                </p>
              )}
              {flows.unknownCount > 0 && (
                <p class="notice warning">
                  Groups that are missing because their offsets cannot be fetched:{' '}
                  {count(flows.unknownCount)}
                </p>
              )}
              {flows.topics.length === 0 ? (
                <Empty
                  title="Nothing to show"
                  text="A topic appears when a connector writes it or a group reads it, or when the filter matches its name."
                />
              ) : (
                <FlowMap {...flows} />
              )}
              {flows.unplaced.map(({ name, state }) => (
                <div key={name} class="row">
                  <LinkTo section="connect" name={name} />
                  <Badge text={state} />
                  <span class="muted">is not on the map, because its topics are not known.</span>
                </div>
              ))}
              <small>
                {flows.omittedCount > 0 &&
                  `${count(flows.omittedCount)} more do not fit; use the filter. `}
                {flows.views.length > 0 && 'A dashed line leads from a view to its topic. '}
                Brokers do not know which topics a producer or a Streams application writes.
              </small>
            </>
          )}
        </Loaded>
      </StaleInOutage>
    </>
  );
}

function FlowMap({ sources, topics, readers, views }: Flows) {
  const names = topics.map(({ name }) => name);
  const { topicRows, boxRows, rowCount } = rowsOf<Flows['sources'][number] | Reader | View>(
    names,
    [sources, [...readers, ...views]],
    // A view whose inputs are gone stays beside its own topic.
    (box) => ('kind' in box ? [...box.topics, box.name] : box.topics),
  );
  const written = sources.flatMap((box) =>
    box.topics.map((topic): Line => [boxRows.get(box), topicRows.get(topic)]),
  );
  const read = [...readers, ...views].flatMap((box) =>
    box.topics.map((topic): Line => [topicRows.get(topic), boxRows.get(box)]),
  );
  const derived = views.map((box): Line => [topicRows.get(box.name), boxRows.get(box)]);
  return (
    <section
      class={sources.length > 0 ? 'card map' : 'card map without-sources'}
      aria-label="Map"
      tabIndex={0}
    >
      {sources.length > 0 && (
        <>
          <div class="boxes">
            {sources.map((box) => (
              <Box
                key={box.name}
                row={boxRows.get(box)}
                section="connect"
                name={box.name}
                state={box.state}
              >
                Source connector<span class="unseen">, writes {box.topics.join(', ')}</span>
              </Box>
            ))}
          </div>
          <Lines lines={written} rowCount={rowCount} />
        </>
      )}
      <div class="boxes topics">
        {topics.map(({ name, status, rate: perSecond }) => (
          <Box key={name} row={topicRows.get(name)} section="topics" name={name} state={status}>
            Topic · {rate(perSecond)} messages/s
          </Box>
        ))}
      </div>
      <Lines lines={read} returning={derived} rowCount={rowCount} />
      <div class="boxes">
        {views.map((box) => (
          <ViewBox key={`view ${box.name}`} row={boxRows.get(box)} {...box} />
        ))}
        {readers.map((box) => (
          <ReaderBox key={box.id} row={boxRows.get(box)} box={box} />
        ))}
      </div>
    </section>
  );
}

function ReaderBox({ row, box }: { row: number | undefined; box: Reader }) {
  const section = box.type === 'sink' ? 'connect' : 'groups';
  return (
    <Box row={row} section={section} name={box.name} state={box.state}>
      {kinds[box.type] ?? 'Group'} · lag <Lag {...box} />
      {Boolean(box.waitMs) && ` (${waitText(box)})`} · {rate(box.rate)}/s
      <span class="unseen">, reads {box.topics.join(', ')}</span>
    </Box>
  );
}

function ViewBox({
  row,
  name,
  kind,
  state,
  error,
  counts,
  topics,
}: View & { row: number | undefined }) {
  const figures = counts
    ? `lag ${count(counts.lag)} · state ${bytes(counts.stateBytes)} · ${count(counts.lateCount)} late · ${count(counts.badCount)} bad`
    : 'its counts are unknown';
  const text = [kind === 'table' ? 'View' : 'Stream', error, figures].filter(Boolean).join(' · ');
  return (
    <Box row={row} section="topics" name={name} state={state}>
      <span title={text}>{text}</span>
      <span class="unseen">
        , reads {topics.join(', ')}, writes {name}
      </span>
    </Box>
  );
}

function Box({
  row = 0,
  section,
  name,
  state,
  children,
}: Parent & { row: number | undefined; section: string; name: string; state: string }) {
  return (
    <div class="node" style={{ gridRow: row + 1 }} title={name}>
      <div>
        <LinkTo section={section} name={name} />
        <Badge text={state} />
      </div>
      <small>{children}</small>
    </div>
  );
}

/** Data flows from right to left along those that are `returning`. */
function Lines({
  lines,
  returning = [],
  rowCount,
}: {
  lines: readonly Line[];
  returning?: readonly Line[];
  rowCount: number;
}) {
  const curvesOf = (all: readonly Line[], height: number) =>
    all
      .map(([from, to]) =>
        from === undefined || to === undefined
          ? ''
          : `M0 ${from + 1 - height}C0.5 ${from + 1 - height} 0.5 ${to + height} 1 ${to + height}`,
      )
      .join('');
  return (
    <div class="lines">
      <svg viewBox={`0 0 1 ${rowCount}`} preserveAspectRatio="none" aria-hidden="true">
        <path d={curvesOf(lines, 0.5)} />
        {returning.length > 0 && <path class="returning" d={curvesOf(returning, 0.7)} />}
      </svg>
    </div>
  );
}
