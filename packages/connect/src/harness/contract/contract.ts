/** Turns the definitions of checks into those of one subject. */
import { numberedRows, type Row, valueRows } from './rows.ts';
import { newPlace, type Scene } from './scene.ts';
import type { Subject } from './subject.ts';

export interface Contract {
  /** Run them one after the other. Each fails by rejecting. */
  readonly checks: readonly { readonly id: string; readonly name: string; run(): Promise<void> }[];
  /** A line for each check and each kind of value that does not apply, with the reason. */
  readonly exemptions: readonly string[];
}

export interface Definition<Own extends Subject = Subject> {
  readonly name: string;
  /** The optional function of the subject that it calls. */
  readonly needs?: 'replace' | 'interrupt' | 'describe';
  run(scene: Scene<Own>): Promise<void>;
}

/** Throws if a check can neither run nor has a reason not to. */
export function contractOf<Id extends string, Own extends Subject<Id>>(
  subject: Own,
  definitions: Readonly<Record<Id, Definition<Own>>>,
): Contract {
  const { seed = 1 } = subject;
  const exemptions: string[] = [];
  const all = valueRows(seed);
  const values = all.filter((row) => !subject.leavesOut?.(row));
  const checks = (Object.keys(definitions) as Id[]).flatMap((id) => {
    const { name, needs, run } = definitions[id];
    const reason = subject.exempt?.[id]?.trim();
    if (reason) {
      exemptions.push(`${name}: ${reason}`);
      return [];
    }
    if (needs !== undefined && subject[needs] === undefined)
      throw new Error(
        `the subject of ${subject.connector.name} cannot check that ${name}. Give it the function ${needs}, or a reason in exempt.${id}`,
      );
    const inNewPlace = async (): Promise<void> => {
      const ending = new AbortController();
      const place = newPlace(id === 'values' ? values : numberedRows(1, 1), ending.signal);
      try {
        const properties = { name: place.name, ...(await subject.prepare(place)) };
        await run({ subject, place, properties, values, seed });
      } finally {
        ending.abort();
      }
    };
    return { id, name, run: inNewPlace };
  });
  exemptions.push(...leftOut(all, subject));
  for (const [name, converter] of Object.entries(subject.converters ?? {}))
    exemptions.push(...leftOut(values, converter).map((line) => `through ${name}, ${line}`));
  return { checks, exemptions };
}

function leftOut(rows: readonly Row[], judge: Pick<Subject, 'leavesOut'>): string[] {
  return [...Map.groupBy(rows, (row) => judge.leavesOut?.(row))].flatMap(([reason, own]) => {
    const types = [...new Set(own.map(({ type }) => type))].join(', ');
    return reason ? `${own.length} values (${types}): ${reason}` : [];
  });
}
