/** The words of DuckDB's dialect that completion knows. */

const wordsOf = (text: string): readonly string[] => text.trim().split(/\s+/);

/** As a name, each of these needs quotes. */
export const reservedWords: ReadonlySet<string> = new Set(
  wordsOf(`
all analyse analyze and anti any array as asc asof asymmetric at authorization between binary both by
case cast check collate collation column concurrently constraint create cross default deferrable desc
describe distinct do else end except false fetch for foreign freeze from full glob group having ilike
in initially inner intersect into is isnull join lambda lateral leading left like limit natural not
notnull null offset on only or order outer overlaps pivot pivot_longer pivot_wider placing positional
primary qualify references returning right select semi show similar some summarize symmetric table
tablesample then to trailing true union unique unpack unpivot using variadic verbose when where window
with`),
);

export const keywords = wordsOf(`
ALL AND AS ASC ASOF BETWEEN BIGINT BLOB BOOLEAN BY CASE CAST CREATE CROSS DATE DAY DECIMAL DESC DESCRIBE
DISTINCT DOUBLE DROP ELSE END EXCEPT EXCLUDE EXISTS EXPLAIN FALSE FILTER FROM FULL GROUP HAVING HOUR
ILIKE IN INNER INSERT INTEGER INTERSECT INTERVAL INTO IS JOIN JSON LEFT LIKE LIMIT MINUTE NOT NULL OFFSET ON OR ORDER
OVER PARTITION QUALIFY REPLACE RIGHT SELECT SHOW SUBSCRIBE SUMMARIZE TABLE TABLES THEN TIMESTAMP TIMESTAMPTZ TRUE
UNION USING VALUES VARCHAR VIEW WHEN WHERE WITH`);

/** Their first argument is a topic. */
export const tableFunctions = wordsOf('latest raw');

export const functions = wordsOf(`
abs any_value approx_count_distinct approx_quantile arg_max arg_min avg ceil coalesce concat contains
count date_diff date_part date_trunc decode dense_rank epoch_ms first floor greatest json_extract
json_extract_string lag last lead least length list lower max median min now nullif quantile_cont rank
regexp_extract regexp_matches replace round row_number split_part starts_with stddev strftime
string_agg strptime substring sum time_bucket to_timestamp trim try_cast typeof unnest upper`);
