// Sends what Grafana's PostgreSQL data source sends, through its driver pgx. Grafana itself does not
// run. The program prints a line for each check, as harness/check-list.ts reads it.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Grafana's query builder lists tables and columns with these functions, subscripts and table aliases.
const searchPath = `string_to_array(current_setting('search_path'), ',')`
const isVisible = `quote_ident(table_schema) IN (SELECT CASE WHEN names[n] = '"$user"' THEN user ELSE trim(names[n]) END
	FROM generate_series(array_lower(` + searchPath + `, 1), array_upper(` + searchPath + `, 1)) AS n, ` + searchPath + ` names)`

const tables = `SELECT quote_ident(table_name) AS "table" FROM information_schema.tables
	WHERE quote_ident(table_schema) NOT IN ('pg_catalog', 'information_schema')
	ORDER BY CASE WHEN ` + isVisible + ` THEN 0 END, 1`

func columnsOf(table string) string {
	return fmt.Sprintf(`SELECT quote_ident(column_name) AS "column", data_type FROM information_schema.columns
	WHERE CASE WHEN array_length(parse_ident('%[1]s'), 1) > 1 THEN quote_ident(table_name) = (parse_ident('%[1]s'))[2]
		ELSE quote_ident(table_name) = '%[1]s' AND %[2]s END`, table, isVisible)
}

// With $__timeGroupAlias(_timestamp, 1m) and $__timeFilter(_timestamp) expanded.
const panel = `SELECT floor(extract(epoch from _timestamp)/60)*60 AS "time", count(*) AS orders FROM orders
	WHERE _timestamp BETWEEN '2026-03-01T00:01:00Z' AND '2026-03-01T00:02:29.999Z' GROUP BY 1 ORDER BY 1`

var ctx = context.Background()

func main() {
	connection, err := pgx.Connect(ctx, "")
	if err != nil {
		panic(err)
	}
	defer connection.Close(ctx)
	// The result, as Go prints it, must begin with what is expected.
	expect := func(name, expected, statement string, args ...any) {
		rows, _ := connection.Query(ctx, statement, args...)
		values, err := pgx.CollectRows(rows, pgx.CollectableRow.Values)
		if actual := fmt.Sprint(values); err == nil && !strings.HasPrefix(actual, expected) {
			err = fmt.Errorf("%s instead of %s", actual, expected)
		}
		report(name, err)
	}
	simple := pgx.QueryExecModeSimpleProtocol

	report("Grafana's health check", connection.Ping(ctx))
	expect("Grafana's version", "[[1500]]", "SELECT current_setting('server_version_num')::int/100 as version", simple)
	expect("Grafana's search for TimescaleDB", "[]", "SELECT extversion FROM pg_extension WHERE extname = 'timescaledb'", simple)
	expect("Grafana's tables", `[["shop.page-views"] [orders]]`, tables, simple)
	expect("Grafana's columns", "[[id bigint] [country text] [total double precision]", columnsOf("orders"), simple)
	expect("Grafana's columns of a quoted name", "[[n bigint]", columnsOf(`"shop.page-views"`))
	expect("Grafana's time series", "[[1772323260 60] [1772323320 30]]", `SELECT "time"::bigint, orders FROM (`+panel+`) p`, simple)
	expect("a described statement with binary parameters", "[[8 CZ 8.5]]",
		"SELECT id, country, total FROM orders WHERE id = ANY($1) AND country = $2 AND total > $3", []int64{4, 7, 8}, "CZ", 5)
	report("values of every type are the same as text and binary", everyType(connection))

	var failure *pgconn.PgError
	if _, err = connection.Exec(ctx, "FROM salaries"); errors.As(err, &failure) && failure.Code == "42P01" {
		report("the ACLs hide a topic", nil)
	} else {
		report("the ACLs hide a topic", fmt.Errorf("the error is %v", err))
	}
}

func everyType(connection *pgx.Conn) error {
	var texts []string
	for _, mode := range []pgx.QueryExecMode{pgx.QueryExecModeSimpleProtocol, pgx.QueryExecModeCacheStatement} {
		rows, _ := connection.Query(ctx, os.Getenv("EVERY_TYPE"), mode)
		values, err := pgx.CollectOneRow(rows, pgx.RowToMap)
		if err != nil {
			return err
		}
		text, err := json.Marshal(values)
		if err != nil {
			return err
		}
		texts = append(texts, string(text))
	}
	if texts[0] != texts[1] || !strings.Contains(texts[0], `"bigint":9223372036854775807`) {
		return fmt.Errorf("%s and %s", texts[0], texts[1])
	}
	return nil
}

func report(name string, err error) {
	if err == nil {
		fmt.Printf("ok\t%s\t\n", name)
	} else {
		fmt.Printf("failed\t%s\t%s\n", name, strings.Join(strings.Fields(err.Error()), " "))
	}
}
