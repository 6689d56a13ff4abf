/** What the tools for migrations do besides the change itself: their own tables, and gh-ost's copy and swap. */

export interface Tool {
  /** The columns of its table. `instant` is the type for a time with a zone. */
  table(instant: string): readonly [name: string, columns: string];
  /** What it writes before and after a migration. */
  record(version: number): readonly [before: readonly string[], after: readonly string[]];
}

const NOW = 'CURRENT_TIMESTAMP(3)';

const rails: Tool = {
  table: () => ['schema_migrations', 'version varchar(255) NOT NULL PRIMARY KEY'],
  record: (version) => [
    [],
    [`INSERT INTO schema_migrations VALUES ('${20260101000000 + version}')`],
  ],
};

const django: Tool = {
  table: (instant) => [
    'django_migrations',
    `id serial PRIMARY KEY, app varchar(255) NOT NULL, name varchar(255) NOT NULL, applied ${instant} NOT NULL`,
  ],
  record: (version) => [
    [],
    [
      `INSERT INTO django_migrations (app, name, applied) VALUES ('shop', '${version}_auto', ${NOW})`,
    ],
  ],
};

const prisma: Tool = {
  table: (instant) => [
    '_prisma_migrations',
    `id varchar(36) PRIMARY KEY, checksum varchar(64) NOT NULL, finished_at ${instant}, migration_name varchar(255) NOT NULL,
     logs text, rolled_back_at ${instant}, started_at ${instant} NOT NULL DEFAULT ${NOW}, applied_steps_count int NOT NULL DEFAULT 0`,
  ],
  record: (version) => [
    [
      `INSERT INTO _prisma_migrations (id, checksum, migration_name) VALUES ('m-${version}', 'ab', 'change')`,
    ],
    [
      `UPDATE _prisma_migrations SET applied_steps_count = 1, finished_at = ${NOW} WHERE id = 'm-${version}'`,
    ],
  ],
};

const flyway: Tool = {
  table: () => [
    'flyway_schema_history',
    `installed_rank int NOT NULL PRIMARY KEY, version varchar(50), description varchar(200) NOT NULL, checksum int,
     installed_on timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP, execution_time int NOT NULL, success boolean NOT NULL`,
  ],
  record: (version) => [
    [],
    [
      `INSERT INTO flyway_schema_history (installed_rank, version, description, checksum, execution_time, success)
       VALUES (${version}, '${version}', 'change', -5, 12, true)`,
    ],
  ],
};

export const tools: readonly Tool[] = [rails, django, prisma, flyway];

/** `shared` are the columns that the table has before and after, and `write` is one of the application meanwhile. */
export function byGhost(
  table: string,
  clause: string,
  { shared, write }: { readonly shared: readonly string[]; readonly write: string },
): string[] {
  const [changelog, ghost, old] = ['ghc', 'gho', 'del'].map((end) => `_${table}_${end}`);
  const note = (state: string): string =>
    `INSERT INTO ${changelog} (id, hint, value) VALUES (2, 'state', '${state}') ON DUPLICATE KEY UPDATE last_update = NOW(), value = '${state}'`;
  const copy = (verb: string, condition: string): string =>
    `${verb} INTO ${ghost} (${shared}) SELECT ${shared} FROM ${table} WHERE ${condition}`;
  return [
    `CREATE TABLE ${changelog} (id bigint unsigned AUTO_INCREMENT PRIMARY KEY, last_update timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP,
     hint varchar(64) CHARSET ascii NOT NULL UNIQUE, value varchar(4096) CHARSET ascii NOT NULL)`,
    `CREATE TABLE ${ghost} LIKE ${table}`,
    `ALTER TABLE ${ghost} ${clause}`,
    note('GhostTableMigrated'),
    copy('INSERT IGNORE', 'id <= 10'),
    write,
    copy('REPLACE', 'id <= 10'),
    copy('INSERT IGNORE', 'id > 10'),
    `CREATE TABLE ${old} (id int AUTO_INCREMENT PRIMARY KEY) COMMENT 'ghost-cut-over-sentry'`,
    note('AllEventsUpToLockProcessed'),
    `DROP TABLE ${old}`,
    `RENAME TABLE ${table} TO ${old}, ${ghost} TO ${table}`,
    `DROP TABLE ${changelog}`,
    `DROP TABLE ${old}`,
  ];
}
