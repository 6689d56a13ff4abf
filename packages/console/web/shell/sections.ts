/** The sections of the console. `#/PATH` shows the list, and `#/PATH/NAME` one item. */
import type { ComponentType } from 'preact';
import { Broker, Cluster } from '../pages/cluster/cluster.tsx';
import { Connector, Connectors } from '../pages/connect/connectors.tsx';
import { Flow } from '../pages/flow/flow.tsx';
import { Group } from '../pages/groups/group.tsx';
import { Groups, StreamsApplications } from '../pages/groups/groups.tsx';
import { QueuePage, Queues } from '../pages/jobs.tsx';
import { Overview } from '../pages/overview/overview.tsx';
import { Subject, Subjects } from '../pages/schemas.tsx';
import { Security } from '../pages/security.tsx';
import { Sql } from '../pages/sql/sql.tsx';
import { Topic } from '../pages/topics/topic.tsx';
import { Topics } from '../pages/topics/topics.tsx';
import { Tour } from '../pages/tour.tsx';

interface Section {
  readonly path: string;
  readonly title: string;
  /** An SVG path in a square of 24. */
  readonly icon: string;
  readonly List: ComponentType;
  readonly Item?: ComponentType<{ name: string }>;
}

export const sections: readonly Section[] = [
  { path: '', title: 'Overview', List: Overview, icon: 'M3 12h4l3-7 4 14 3-7h4' },
  { path: 'topics', title: 'Topics', List: Topics, Item: Topic, icon: 'M4 6h16M4 12h11M4 18h14' },
  { path: 'sql', title: 'SQL', List: Sql, icon: 'M4 5h16v14H4zM4 10h16M10 10v9' },
  {
    path: 'groups',
    title: 'Groups',
    List: Groups,
    Item: Group,
    icon: 'M9 4h6v6H9zM3 14h6v6H3zM15 14h6v6h-6z',
  },
  {
    path: 'jobs',
    title: 'Jobs',
    List: Queues,
    Item: QueuePage,
    icon: 'M4 7l2 2 3-4M4 17l2 2 3-4M13 7h7M13 17h7',
  },
  {
    path: 'flow',
    title: 'Flow',
    List: Flow,
    icon: 'M3 10h5v4H3zM16 4h5v4h-5zM16 16h5v4h-5zM8 12h4M16 6h-4v12h4',
  },
  {
    path: 'schemas',
    title: 'Schemas',
    List: Subjects,
    Item: Subject,
    icon: 'M9 4H6v6l-3 2 3 2v6h3M15 4h3v6l3 2-3 2v6h-3',
  },
  {
    path: 'connect',
    title: 'Connect',
    List: Connectors,
    Item: Connector,
    icon: 'M9 3v5M15 3v5M6 8h12v3a6 6 0 0 1-12 0zM12 17v4',
  },
  {
    path: 'streams',
    title: 'Streams',
    List: StreamsApplications,
    icon: 'M3 6h4l5 6h9M3 18h4l5-6M17 8l4 4-4 4',
  },
  {
    path: 'cluster',
    title: 'Cluster',
    List: Cluster,
    Item: Broker,
    icon: 'M4 4h16v6H4zM4 14h16v6H4zM7 7h1M7 17h1',
  },
  {
    path: 'security',
    title: 'Security',
    List: Security,
    icon: 'M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3',
  },
  { path: 'tour', title: 'Tour', List: Tour, icon: 'M6 21V4h13l-3 4 3 4H6' },
];
