/** The statement with which the look at a topic begins. */
import { quotedName } from '../../../../sql/src/model/types.ts';

export function firstQuery(topic: string): string {
  return `SELECT * FROM ${quotedName(topic)} LIMIT 100`;
}
