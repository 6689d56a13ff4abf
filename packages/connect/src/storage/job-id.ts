/** A job is what is assigned to a worker: a task, or a connector itself, which divides the work. */

/** Text, so that it can be a key. */
export type JobId = `${number}:${string}`;

/** The number of the connector's own job, as in the group's protocol. */
export const NO_TASK = -1;

export function jobId(connector: string, task = NO_TASK): JobId {
  return `${task}:${connector}`;
}

export function parseJobId(id: JobId): { readonly connector: string; readonly task: number } {
  return { connector: id.slice(id.indexOf(':') + 1), task: Number.parseInt(id, 10) };
}

/** From `orders-3`, as the keys of the topics have it. */
export function parseTaskName(name: string): JobId {
  const dash = name.lastIndexOf('-');
  return jobId(name.slice(0, dash), Number(name.slice(dash + 1)));
}
