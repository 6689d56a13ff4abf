/** From the first message to a group's lag. The current step follows from the cluster's state. */

import { Loaded } from '../components/facts.tsx';
import { count } from '../components/format.ts';
import { Code, Failure, Figures, Heading, Prose } from '../components/layout.tsx';
import { call } from '../state/api.ts';
import { announceChange, useQuery, useSession, useTask } from '../state/hooks.ts';
import { link } from '../state/location.ts';

const topic = 'tour-greetings';
const groupId = 'tour-readers';

const steps = [
  {
    title: 'Create a topic',
    text: 'A topic is a named log. Messages are appended to it, and stay there after they were read.',
    command: `odradek topics create ${topic}`,
    run: () => call('createTopic', { name: topic, partitions: 1 }),
  },
  {
    title: 'Send a message',
    text: 'A message has a value and an optional key. Its position in the log is its `offset`, counted from 0.',
    command: `echo hello | odradek produce --topic ${topic}`,
    run: () => send(['world']),
  },
  {
    title: 'Read it as a group',
    text: 'A consumer group commits the offset that it has reached, so that it continues there after a restart.',
    command: `odradek consume --topic ${topic} --group ${groupId} --from-beginning`,
    run: () => call('consume', { topic, groupId }),
  },
  {
    title: 'Send three more',
    text: 'The group is not running now. The messages that it has yet to read are its `lag`.',
    command: `seq 3 | odradek produce --topic ${topic}`,
    run: () => send(['Ann', 'Bob', 'Cleo']),
  },
  {
    title: 'Catch up',
    text: 'The group reads only what is new, and its lag returns to 0. A lag that keeps growing means that consumers are too slow, or stuck.',
    command: `odradek consume --topic ${topic} --group ${groupId}`,
    run: () => call('consume', { topic, groupId }),
  },
];

export function Tour() {
  return (
    <>
      <Heading
        title="Tour"
        about="From the first message to a consumer group's lag, on this cluster."
      />
      {useSession().isReadOnly && (
        <p class="notice">
          This console is read-only. Run the commands in a terminal, and watch the result here.
        </p>
      )}
      <Loaded answer={useQuery('progress', { topic, groupId })}>
        {({ end, committed }) => (
          <>
            <Figures
              of={{
                Messages:
                  end === undefined ? '–' : <a href={link(['topics', topic])}>{count(end)}</a>,
                'Read by the group': count(committed),
                Lag:
                  end === undefined || committed === undefined ? (
                    '–'
                  ) : (
                    <a href={link(['groups', groupId])}>{count(end - committed)}</a>
                  ),
              }}
            />
            <Steps current={stepOf(end, committed)} />
          </>
        )}
      </Loaded>
    </>
  );
}

function Steps({ current }: { current: number }) {
  const { run, isBusy, error } = useTask();
  const { isReadOnly, connectionFlags } = useSession();
  const button = (title: string, task: () => Promise<unknown>) =>
    !isReadOnly && (
      <button
        type="button"
        class="primary"
        aria-busy={isBusy}
        onClick={() => run(() => task().then(() => announceChange(`${title}: done`)))}
      >
        {title}
      </button>
    );
  return (
    <>
      <Failure error={error} />
      {steps.map((step, index) => (
        <section key={step.title} class="card" aria-current={index === current && 'step'}>
          <div class="row">
            <span class={`mark ${index < current ? 'good' : ''}`}>
              {index < current ? '✓' : index + 1}
            </span>
            <div class="grow">
              <h2>{step.title}</h2>
              <p class="muted">
                <Prose text={step.text} />
              </p>
            </div>
            {index === current && button(step.title, step.run)}
          </div>
          {index === current && <Code text={`${step.command} ${connectionFlags}`} />}
        </section>
      ))}
      {current === steps.length && (
        <div class="row">
          <p class="grow">
            That is the whole cycle. Now <a href={link(['topics', topic])}>look at the messages</a>,
            or <a href={link(['groups', groupId], { tab: 'reset' })}>rewind the group</a>.
          </p>
          {button("Delete the tour's topic and group", () =>
            call('deleteGroup', { id: groupId }).then(() => call('deleteTopic', { topic })),
          )}
        </div>
      )}
    </>
  );
}

function stepOf(end: number | undefined, committed = 0): number {
  const done = [end !== undefined, end !== 0, committed > 0, end !== 1, committed === end];
  return [...done, false].indexOf(false);
}

async function send(names: readonly string[]): Promise<void> {
  for (const name of names) {
    await call('produce', {
      topic,
      key: { encoding: 'text', text: name },
      value: { encoding: 'json', text: JSON.stringify({ greeting: `Hello, ${name}!` }) },
      headers: [],
    });
  }
}
