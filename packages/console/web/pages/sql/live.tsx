/** The rows of a subscription, and whether they are still kept current. */
import { count } from '../../components/format.ts';
import { Failure } from '../../components/layout.tsx';
import { AnswerTable, rowsText } from './answer.tsx';
import { AnswerChart } from './chart.tsx';
import type { Subscribed } from './run.ts';

export function LiveView({ run }: { run: Subscribed }) {
  const { answer, warnings, ending } = run;
  const isWhole = answer.rows.length === answer.totalCount;
  return (
    <>
      <Failure error={ending?.error} />
      {warnings.map((warning) => (
        <p class="notice warning" key={warning}>
          {warning}
        </p>
      ))}
      <p class="row muted">
        <span role="status">
          {ending === undefined ? (
            <span class="badge good">Live</span>
          ) : (
            <span class={`badge ${ending.error === undefined ? '' : 'bad'}`}>
              {ending.error === undefined ? 'Stopped' : 'Not live'}
            </span>
          )}
        </span>
        {rowsText(answer.totalCount)}
        {ending && `, as of ${new Date(run.heardMs).toLocaleTimeString()}. Run subscribes again.`}
      </p>
      {!isWhole && (
        <p class="notice">
          Only the {count(answer.rows.length)} rows that changed last are shown. odradek sql prints
          all rows and changes.
        </p>
      )}
      {isWhole && <AnswerChart answer={answer} />}
      <AnswerTable answer={answer} />
    </>
  );
}
