/** The topics that this cluster copies from others. */
import { Loaded } from '../../components/facts.tsx';
import { count, duration } from '../../components/format.ts';
import { Badge, LinkTo } from '../../components/layout.tsx';
import { Filter, Table } from '../../components/table.tsx';
import { useQuery } from '../../state/hooks.ts';
import { paging } from '../../state/location.ts';

const stateText = (state: string): string =>
  state.charAt(0) + state.slice(1).toLowerCase().replace('_', ' ');

export function Links() {
  const lagText = (
    state: string,
    value: number | undefined,
    format: (value: number) => string,
  ): string => (state === 'STOPPED' ? '–' : value === undefined ? 'Unknown' : format(value));
  return (
    <>
      <Filter label="Filter topics" />
      <Loaded answer={useQuery('links', paging())}>
        {({ site, troubles, topics }) => (
          <>
            {site && (
              <p class="notice">
                This site has the role <strong>{site.role}</strong>, and is paired with{' '}
                {site.otherServers}.{' '}
                {site.pointAgeMs === undefined
                  ? 'There is no recovery point.'
                  : `A failover would lose the last ${duration(site.pointAgeMs)}.`}
              </p>
            )}
            {site?.findings.map(({ code, message, advice }) => (
              <p class="notice warning">
                Site: {message}. {advice} <code>{code}</code>
              </p>
            ))}
            {troubles.map(({ link, code, message, advice }) => (
              <p class="notice warning">
                Link {link}: {message}. {advice} <code>{code}</code>
              </p>
            ))}
            <Table
              of="linked topics"
              hint="`odradek links create` copies another cluster into this one, with the same offsets."
              {...topics}
              columns={[
                ['Topic', 'topic', ({ topic }) => <LinkTo section="topics" name={topic} />],
                ['Link', 'link', ({ link }) => link],
                ['Source', 'source', ({ source }) => source, 'wide'],
                ['State', 'state', ({ state }) => <Badge text={stateText(state)} />],
                ['Lag', '-lag', ({ state, lag }) => lagText(state, lag, count), 'number'],
                [
                  'Behind',
                  '-lagMs',
                  ({ state, lagMs }) => lagText(state, lagMs, duration),
                  'number',
                ],
              ]}
            />
          </>
        )}
      </Loaded>
    </>
  );
}
