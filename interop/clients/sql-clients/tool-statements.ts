/**
 * What Metabase, Npgsql and DBeaver ask when they connect and list tables, in our own words. None of
 * them is run. Each statement must have the same rows in PostgreSQL and in the service.
 */

const inPublic = "n.oid = c.relnamespace AND n.nspname = 'public'";
/** The columns that PostgreSQL's copy of the topic has too. */
const FIELD_COUNT = 3;

export const toolStatements: Readonly<Record<string, readonly string[]>> = {
  Metabase: [
    'SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL READ UNCOMMITTED',
    'SHOW TRANSACTION ISOLATION LEVEL',
    "SET SESSION TIMEZONE TO 'Europe/Prague'; SET ROLE NONE; show timezone",
    `SELECT n.nspname AS schema, c.relname AS name, CASE c.relkind WHEN 'r' THEN 'TABLE' END AS type,
      d.description, stat.relname
    FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON ${inPublic}
      LEFT JOIN pg_catalog.pg_description d ON d.objoid = c.oid AND d.classoid = 'pg_class'::regclass
      LEFT JOIN pg_stat_user_tables stat ON (stat.schemaname, stat.relname) = (n.nspname, c.relname)
        AND coalesce(nullif(stat.n_live_tup, 0), 1) > 0
    WHERE n.nspname !~ '^pg_' AND c.relkind IN ('r', 'p', 'v', 'f', 'm') ORDER BY type, schema, name`,
    `SELECT tablename AS table,
      pg_catalog.has_any_column_privilege(current_user, '"' || schemaname || '"."' || tablename || '"', 'select') AS select
    FROM (SELECT schemaname, tablename FROM pg_catalog.pg_tables
      UNION SELECT schemaname, viewname FROM pg_catalog.pg_views
      UNION SELECT schemaname, matviewname FROM pg_catalog.pg_matviews) listed
    WHERE schemaname = 'public' AND pg_catalog.has_schema_privilege(current_user, schemaname, 'usage') ORDER BY 1`,
    `SELECT c.table_name, c.column_name, FORMAT('%s', c.udt_name), FORMAT('"%s"."%s"', c.udt_schema, c.udt_name),
      c.ordinal_position - 1, k.column_name IS NOT NULL, c.is_nullable, c.is_identity, c.is_generated,
      c.column_default LIKE '%nextval(%', c.data_type, c.numeric_precision, c.numeric_precision_radix, c.numeric_scale,
      COL_DESCRIPTION(CAST(CAST(FORMAT('%I.%I', CAST(c.table_schema AS TEXT), c.table_name) AS REGCLASS) AS OID), c.ordinal_position)
    FROM information_schema.columns c LEFT JOIN (
      SELECT u.table_name, u.column_name FROM information_schema.table_constraints t
      JOIN information_schema.key_column_usage u USING (constraint_name) WHERE t.constraint_type = 'PRIMARY KEY'
    ) k USING (table_name, column_name)
    WHERE c.table_schema !~ '^information_schema|pg_' AND c.table_name IN ('orders') AND ordinal_position <= ${FIELD_COUNT}
    ORDER BY c.ordinal_position`,
    `SELECT SUBSTRING("public"."orders"."country", 1, 1234) AS "country", CAST(extract(dow FROM _timestamp) AS integer),
      DATE_TRUNC('week', _timestamp + INTERVAL '1 day') + INTERVAL '-1 day', COUNT(*), max(FLOOR(total / 10.0))
    FROM "public"."orders" WHERE LOWER(country) LIKE '%z%' GROUP BY 1, 2, 3 ORDER BY 1 LIMIT 2000`,
  ],
  Npgsql: [
    `SELECT t.oid, t.typname, t.typnotnull, CASE WHEN p.proname = 'array_recv' THEN 'a' ELSE t.typtype END,
      CASE WHEN p.proname = 'array_recv' THEN t.typelem WHEN t.typtype = 'r' THEN r.rngsubtype
        WHEN t.typtype = 'm' THEN (SELECT rngtypid FROM pg_range WHERE rngmultitypid = t.oid) END
    FROM pg_type t LEFT JOIN pg_class c ON c.oid = t.typrelid LEFT JOIN pg_proc p ON p.oid = t.typreceive
      LEFT JOIN pg_range r ON r.rngtypid = t.oid LEFT JOIN pg_type item ON item.oid = t.typelem
    WHERE t.typnamespace = 11 AND t.typtype <> 'c' AND item.typtype IS DISTINCT FROM 'c' ORDER BY t.oid`,
    `SELECT t.oid, a.attname FROM pg_type t JOIN pg_class c ON c.oid = t.typrelid
      JOIN pg_attribute a ON a.attrelid = t.typrelid WHERE c.relkind = 'c' AND NOT attisdropped`,
    'SELECT pg_type.oid, enumlabel FROM pg_enum JOIN pg_type ON pg_type.oid = enumtypid ORDER BY oid, enumsortorder',
    'SET SESSION AUTHORIZATION DEFAULT; RESET ALL; CLOSE ALL; UNLISTEN *; DISCARD TEMP; SELECT pg_advisory_unlock_all()',
  ],
  DBeaver: [
    "SET extra_float_digits = 3; SET application_name = 'DBeaver - Main <odradek>'; SHOW search_path",
    `SELECT n.nspname, n.nspname = ANY(current_schemas(true)), d.objsubid IS NULL OR true FROM pg_catalog.pg_namespace n
      LEFT OUTER JOIN pg_catalog.pg_description d ON d.objoid = n.oid AND d.classoid = 'pg_namespace'::regclass
    WHERE nspname <> 'pg_toast' AND nspname !~ 'temp' ORDER BY nspname`,
    "SELECT name, setting, vartype, context, category FROM pg_catalog.pg_settings WHERE name IN ('standard_conforming_strings', 'work_mem') ORDER BY 1",
    "SELECT string_agg(word, ',' ORDER BY word) FROM pg_catalog.pg_get_keywords() WHERE word <> ALL ('{a,abs,all,end-exec}'::text[])",
    `SELECT t.oid, t.typname, t.typcategory, t.typinput, format_type(t.oid, NULL), format_type(nullif(t.typbasetype, 0), t.typtypmod)
    FROM pg_catalog.pg_type t LEFT JOIN pg_catalog.pg_type item ON item.oid = t.typelem
    WHERE t.oid < 10000 AND t.typrelid = 0 AND coalesce(item.typrelid, 0) = 0 ORDER BY t.oid`,
    `SELECT c.relname, c.relkind, c.relam, c.relhassubclass, pg_catalog.pg_get_expr(c.relpartbound, c.oid),
      pg_catalog.pg_get_partkeydef(c.oid), pg_catalog.pg_total_relation_size(c.oid) < 0 IS NOT TRUE
    FROM pg_catalog.pg_class c, pg_catalog.pg_namespace n WHERE ${inPublic} AND c.relkind NOT IN ('i', 'I', 'c') ORDER BY 1`,
    `SELECT a.attname, a.atttypid, a.attlen, a.attcollation, a.attnotnull, pg_catalog.pg_get_expr(ad.adbin, ad.adrelid, true), dep.objid
    FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_class c ON a.attrelid = c.oid
      LEFT JOIN pg_catalog.pg_attrdef ad ON a.attrelid = ad.adrelid AND a.attnum = ad.adnum
      LEFT JOIN pg_depend dep ON dep.refobjid = a.attrelid AND dep.deptype = 'i' AND dep.refobjsubid = a.attnum
    WHERE c.oid = 'orders'::regclass AND a.attnum BETWEEN 1 AND ${FIELD_COUNT} ORDER BY a.attnum`,
    `SELECT (SELECT count(*) FROM pg_catalog.pg_trigger), (SELECT count(*) FROM pg_catalog.pg_event_trigger),
      (SELECT count(*) FROM pg_catalog.pg_foreign_server), (SELECT count(*) FROM pg_catalog.pg_partitioned_table)`,
  ],
};
