"""Superset, through its own REST API and without a web server. It finds the server by the variables of libpq."""

import json
import os
import tempfile
from pathlib import Path

import checks
from checks import check, equal, main

folder = tempfile.TemporaryDirectory()
settings = Path(folder.name, "superset_config.py")
settings.write_text(f"""
SECRET_KEY = {os.urandom(32).hex()!r}
SQLALCHEMY_DATABASE_URI = "sqlite:///{folder.name}/superset.db"
WTF_CSRF_ENABLED = TALISMAN_ENABLED = RATELIMIT_ENABLED = False
""")
os.environ.update(SUPERSET_CONFIG_PATH=str(settings), SUPERSET_HOME=folder.name, SCARF_ANALYTICS="false")

from superset.app import create_app  # noqa: E402, since it reads the settings

app = create_app()
with app.app_context():
    from flask_appbuilder import Model
    from superset import appbuilder, db, security_manager

    Model.metadata.create_all(db.engine)
    appbuilder.add_permissions(update_perms=True)
    security_manager.sync_role_definitions()
    role = security_manager.find_role("Admin")
    security_manager.add_user("ann", "Ann", "Analyst", "ann@example.com", role, "secret")
    db.session.commit()

client = app.test_client()
login = {"username": "ann", "password": "secret", "provider": "db"}
token = client.post("/api/v1/security/login", json=login).json["access_token"]
ids = {}
checks.CHECK_SECONDS = 120


def ask(path, body=None):
    headers = {"Authorization": f"Bearer {token}"}
    response = client.open(f"/api/v1/{path}", method="POST" if body else "GET", json=body, headers=headers)
    if response.status_code >= 300:
        raise AssertionError(f"{path}: {response.status_code} {response.text[:500]}")
    return response.json


@check("a database lists the topics")
def database(_):
    uri = "postgresql+psycopg2://{PGUSER}@{PGHOST}:{PGPORT}/odradek".format(**os.environ)
    source = {"database_name": "Odradek", "sqlalchemy_uri": uri}
    ids["database"] = ask("database/", source)["id"]
    tables = ask(f"database/{ids['database']}/tables/?q=(schema_name:public)")["result"]
    equal([table["value"] for table in tables], ["orders", "shop.page-views"])


@check("a dataset has the columns of a topic")
def dataset(_):
    ids["dataset"] = ask("dataset/", {"database": ids["database"], "schema": "public", "table_name": "orders"})["id"]
    columns = ask(f"dataset/{ids['dataset']}")["result"]["columns"]
    equal([column["column_name"] for column in columns if column["is_dttm"]], ["_timestamp"])


@check("a chart over a time range")
def chart(_):
    minute = {"columnType": "BASE_AXIS", "expressionType": "SQL", "sqlExpression": "_timestamp", "label": "minute", "timeGrain": "PT1M"}
    query = {
        "columns": [minute],
        "metrics": ["count"],
        "filters": [
            {"col": "_timestamp", "op": "TEMPORAL_RANGE", "val": "2026-03-01T00:01:00 : 2026-03-01T00:02:30"},
            {"col": "country", "op": "IN", "val": ["CZ"]},
        ],
        "orderby": [["count", False]],
    }
    context = {"datasource": {"id": ids["dataset"], "type": "table"}, "queries": [query]}
    saved = {"slice_name": "Orders", "viz_type": "echarts_timeseries_line", "query_context": json.dumps(context)}
    chart_id = ask("chart/", saved | {"datasource_id": ids["dataset"], "datasource_type": "table"})["id"]
    (result,) = ask(f"chart/{chart_id}/data/")["result"]
    equal("TO_TIMESTAMP(" in result["query"], True)
    equal([(row["minute"], row["count"]) for row in result["data"]], [(1772323260000, 15), (1772323320000, 8)])


@check("SQL Lab")
def sql_lab(_):
    statement = "SELECT country, to_char(sum(total), 'FM99,999,990.0') AS total FROM orders GROUP BY 1 ORDER BY 1"
    answer = ask("sqllab/execute/", {"database_id": ids["database"], "schema": "public", "sql": statement})
    equal(answer["data"], [{"country": "CZ", "total": "3,123,125.0"}, {"country": "DE", "total": "9,376,875.0"}])


main()
