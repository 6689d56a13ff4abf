/** The headers that Connect, Streams and share groups add to a dead letter. */

interface Letter {
  readonly headers: readonly {
    readonly key: string;
    readonly value: { readonly text: string } | null;
  }[];
}

interface Origin {
  readonly topic: string;
  readonly partition: number | undefined;
}

export const errorHeader = /^__(?:connect|streams|dlq)\.errors\./;

/** A message that has failed several times has these headers several times. The last ones count. */
export function originOf({ headers }: Letter): Origin | undefined {
  const named = headers.findLast(
    ({ key }) => errorHeader.test(key) && key.endsWith('.errors.topic'),
  );
  if (!named?.value?.text) return undefined;
  const name = named.key.replace(/topic$/, 'partition');
  const partition = headers.findLast(({ key }) => key === name)?.value?.text ?? '';
  return {
    topic: named.value.text,
    partition: /^\d+$/.test(partition) ? Number(partition) : undefined,
  };
}
