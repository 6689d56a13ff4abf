"""psycopg 3, in both formats and under SQLAlchemy. It finds the server by the variables of libpq."""

import threading
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from os import environ
from uuid import UUID

import psycopg
import sqlalchemy
from checks import check, equal, main, raises
from psycopg.rows import dict_row

VALUES = {
    "boolean": True,
    "tinyint": -128,
    "integer": 2**31 - 1,
    "bigint": 2**63 - 1,
    "ubigint": 2**64 - 1,
    "decimal": Decimal("-12345678901234567890.0123456789"),
    "double": 1e300,
    "varchar": 'Žofie "😀"',
    "blob": b"\x00\xff",
    "uuid": UUID("a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"),
    "date": date(1969, 12, 31),
    "time": time(23, 59, 59, 1),
    "timestamp": datetime(2026, 3, 1, 9, 30, 0, 250000),
    "timestamptz": datetime(2026, 3, 1, 8, 30, 0, 250000, timezone.utc),
    "interval": timedelta(days=3, seconds=4.5),
    "list": ['a,"b', None, "NULL"],
    "nothing": None,
}
NESTED = {"json": {"a": 1}, "struct": {"id": 2**53 + 1, "tags": [[1]]}, "map": {"k": 1.5}}


@check("values of every type, as text and binary")
def every_type(_):
    with psycopg.connect(row_factory=dict_row) as connection:
        connection.execute("SET TIME ZONE 'America/St_Johns'")
        for binary in (False, True):
            row = connection.execute(environ["EVERY_TYPE"], binary=binary).fetchone()
            equal(round(row.pop("float"), 7), 0.1)
            equal(row, VALUES | NESTED)


@check("parameters of every type, as text and binary")
def parameters(_):
    with psycopg.connect(row_factory=dict_row) as connection:
        for mark in "tb":
            # As text, a list of strings has no declared type.
            casts = {"list": "::VARCHAR[]"}
            items = (f'%({name}){mark}{casts.get(name, "")} AS "{name}"' for name in VALUES)
            equal(connection.execute("SELECT " + ", ".join(items), VALUES).fetchone(), VALUES)


@check("prepared statements in a pipeline")
def pipeline(_):
    text = "SELECT count(*) FROM orders WHERE id = ANY(%s)"
    with psycopg.connect() as connection, connection.pipeline():
        cursors = [connection.execute(text, [ids], prepare=True) for ids in ([1, 2], [3, -1])]
        equal([cursor.fetchone() for cursor in cursors], [(2,), (1,)])


@check("a denied topic fails its savepoint, and the transaction goes on")
def denied(_):
    def read_salaries():
        with connection.transaction():
            connection.execute("FROM salaries")

    with psycopg.connect() as connection, connection.transaction():
        raises(psycopg.errors.UndefinedTable, read_salaries)
        equal(connection.execute("SELECT current_user").fetchone(), ("ann",))


@check("SQLAlchemy reflects tables and reads one")
def reflection(_):
    engine = sqlalchemy.create_engine("postgresql+psycopg://")
    inspector = sqlalchemy.inspect(engine)
    equal(sorted(inspector.get_table_names()), ["orders", "shop.page-views"])
    equal(inspector.get_view_names(), [])
    equal([inspector.has_table(name) for name in ("orders", "salaries")], [True, False])
    columns = [(each["name"], str(each["type"])) for each in inspector.get_columns("orders")]
    equal(columns[:3], [("id", "BIGINT"), ("country", "TEXT"), ("total", "DOUBLE PRECISION")])
    orders = sqlalchemy.Table("orders", sqlalchemy.MetaData(), autoload_with=engine)
    with engine.connect() as connection:
        row = connection.execute(orders.select().where(orders.c.id == 8)).one()
    equal(row[:3], (8, "CZ", 8.5))
    everything = sqlalchemy.MetaData()
    everything.reflect(engine, views=True)
    equal(everything.tables["shop.page-views"].columns.keys()[0], "n")
    engine.dispose()


@check("cancelling")
def cancel(_):
    def keep_cancelling():
        while not ended.wait(0.2):
            connection.cancel_safe()

    ended = threading.Event()
    with psycopg.connect(autocommit=True) as connection:
        thread = threading.Thread(target=keep_cancelling)
        thread.start()
        try:
            raises(psycopg.errors.QueryCanceled, lambda: connection.execute(environ["ENDLESS"]))
        finally:
            ended.set()
            thread.join()
        equal(connection.execute("SELECT 1").fetchone(), (1,))


main()
