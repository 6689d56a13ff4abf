"""asyncpg, ADBC, connectorx and psqlODBC. They find the server by the variables of libpq."""

from datetime import date, datetime, timezone
from decimal import Decimal
from os import environ
from urllib.parse import quote

import adbc_driver_postgresql.dbapi as adbc
import asyncpg
import connectorx
from checks import check, equal, main, raises

TABLES = ["orders", "shop.page-views"]
FIRST_ORDERS = "SELECT id, country, total, _timestamp FROM orders WHERE id < 2 ORDER BY id"
FIRST_ROWS = [
    (0, "CZ", 0.5, datetime(2026, 3, 1, 0, 0, 0, tzinfo=timezone.utc)),
    (1, "DE", 1.5, datetime(2026, 3, 1, 0, 0, 1, tzinfo=timezone.utc)),
]


def rows_of(table):
    return [tuple(row.values()) for row in table.to_pylist()]


@check("asyncpg: a pool, arrays, and a cursor in a repeatable read")
async def with_asyncpg(_):
    async with asyncpg.create_pool(min_size=1, max_size=1) as pool:
        row = await pool.fetchrow(environ["EVERY_TYPE"])
        equal((row["decimal"], row["date"]), (Decimal("-12345678901234567890.0123456789"), date(1969, 12, 31)))
        # It looks up the type of such an array in the catalog.
        equal(await pool.fetchval("SELECT list(id ORDER BY id) FROM orders WHERE id = ANY($1)", [3, 4]), [3, 4])
        async with pool.acquire() as connection, connection.transaction(isolation="repeatable_read"):
            equal([tuple(each) async for each in connection.cursor(FIRST_ORDERS, prefetch=1)], FIRST_ROWS)
            equal(await connection.fetchval("SELECT pg_backend_pid()"), connection.get_server_pid())


@check("ADBC: Arrow tables, parameters, and the catalog")
def with_adbc(_):
    with adbc.connect("postgresql://") as connection, connection.cursor() as cursor:
        cursor.execute(FIRST_ORDERS)
        equal(rows_of(cursor.fetch_arrow_table()), FIRST_ROWS)
        cursor.execute("SELECT count(*), list(id) FROM orders WHERE id = $1", [7])
        equal(cursor.fetchall(), [(1, [7])])
        cursor.execute("SELECT id FROM orders WHERE id < 0")
        equal(cursor.fetchall(), [])
        equal(connection.adbc_get_table_schema("orders").names[:3], ["id", "country", "total"])
        (catalog,) = connection.adbc_get_objects(depth="tables").read_all().to_pylist()
        (schema,) = catalog["catalog_db_schemas"]
        equal(sorted(table["table_name"] for table in schema["db_schema_tables"]), TABLES)


@check("connectorx: binary COPY")
def with_connectorx(_):
    url = "postgresql://{PGUSER}:{password}@{PGHOST}:{PGPORT}/odradek?sslmode=require".format(
        **environ, password=quote(environ["PGPASSWORD"])
    )
    equal(rows_of(connectorx.read_sql(url, FIRST_ORDERS, return_type="arrow")), FIRST_ROWS)


@check("psqlODBC: the catalog, parameters, and a cursor")
def with_odbc(_):
    import pyodbc  # It needs Debian's libraries, and the other drivers do not.

    source = "Driver=PostgreSQL Unicode;Server={PGHOST};Port={PGPORT};Database=odradek;UID={PGUSER};PWD={{{PGPASSWORD}}};SSLmode={PGSSLMODE};CommLog=0;UseDeclareFetch=1;Fetch=2000"
    connection = pyodbc.connect(source.format(**environ))
    cursor = connection.cursor()
    equal([row.table_name for row in cursor.tables()], TABLES)
    columns = [(row.column_name, row.type_name) for row in cursor.columns("orders")]
    equal(columns[:3], [("id", "int8"), ("country", "text"), ("total", "float8")])
    equal(cursor.primaryKeys("orders").fetchall(), [])
    raises(pyodbc.Error, lambda: cursor.execute("SELECT * FROM salaries"))
    ids = [row.id for row in cursor.execute("SELECT id FROM orders WHERE id >= ? ORDER BY id", 10)]
    equal(ids, list(range(10, 5000)))
    connection.commit()
    connection.close()


main()
