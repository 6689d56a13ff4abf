-- The counts of topology.ts in SQL alone. A click has the visitor as its key, and the page as its value.
CREATE TABLE IF NOT EXISTS "clickstream.clicks" (_key VARCHAR, _value VARCHAR);

CREATE OR REPLACE MATERIALIZED VIEW "clickstream.pages" AS
SELECT _value AS name, count(*) AS total FROM "clickstream.clicks" WHERE _value IS NOT NULL GROUP BY ALL;

-- A click exactly 30 minutes after the last one still belongs to its visit.
CREATE OR REPLACE MATERIALIZED VIEW "clickstream.funnel" WITH (grace = '1 minute') AS
WITH steps AS (
  SELECT DISTINCT _key, window_end, unnest(['visits', _value]) AS name
  FROM session((FROM "clickstream.clicks" WHERE _value IS NOT NULL), _timestamp, INTERVAL '30 minutes 1 millisecond', _key)
)
SELECT name, count(*) AS total FROM steps WHERE name IN ('visits', '/cart', '/checkout', '/thanks') GROUP BY name
EMIT ON WINDOW CLOSE;

-- The pairs among the first ten products of each visit.
CREATE OR REPLACE MATERIALIZED VIEW "clickstream.also-viewed" WITH (grace = '1 minute') AS
WITH products AS (
  SELECT _key AS visitor, window_end, _value AS page
  FROM session((FROM "clickstream.clicks" WHERE _value IS NOT NULL), _timestamp, INTERVAL '30 minutes 1 millisecond', _key)
  WHERE _value NOT IN ('/cart', '/checkout', '/thanks')
  GROUP BY _key, window_end, _value
  QUALIFY row_number() OVER (PARTITION BY _key, window_end ORDER BY min(_offset)) <= 10
)
SELECT a.page || chr(9) || b.page AS name, count(*) AS total
FROM products a JOIN products b USING (visitor, window_end) WHERE a.page <> b.page GROUP BY ALL
EMIT ON WINDOW CLOSE;
