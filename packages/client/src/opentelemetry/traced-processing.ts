/** Spans for libraries that read blocks and process each record synchronously, such as Streams. */
import { context as contexts, ROOT_CONTEXT } from '@opentelemetry/api';
import { Instruments } from './instruments.ts';
import { wantsFormerNames } from './names.ts';
import { withContext } from './propagation.ts';
import { beginProcessing, type ReadRecord } from './traced-records.ts';

type Headers = readonly { readonly key: string; readonly value: Uint8Array | null }[];

interface ProcessingOptions {
  readonly clientId: string;
  readonly groupId: string;
  readonly formerNames?: boolean | undefined;
}

/**
 * Returns a function that calls `process` in a span of the record. `process` gets the headers for its
 * output, in which that span has replaced the trace context of the input.
 */
export function tracedProcessing({
  clientId,
  groupId,
  formerNames = wantsFormerNames(),
}: ProcessingOptions): (
  record: ReadRecord & { readonly headers: Headers },
  process: (headers: Headers) => void,
) => void {
  const instruments = new Instruments(clientId, { formerNames });
  return (record, process) => {
    const work = beginProcessing(instruments, record, groupId, ROOT_CONTEXT);
    const own = withContext([], work.context).map(({ key, value }) => ({
      key,
      value: Buffer.from(value ?? ''),
    }));
    const headers: Headers = record.headers;
    const kept = headers.filter(({ key }) => !own.some((each) => each.key === key.toLowerCase()));
    try {
      contexts.with(work.context, () => process([...kept, ...own]));
    } catch (error) {
      work.fail(error);
      throw error;
    }
    work.end();
  };
}
