"""dbt with its stock adapter and our macros. One process runs all commands, since its start is most of their cost."""

import json
import os

import checks
from checks import check, equal, main, until
from dbt.cli.main import dbtRunner
from sql import run


def dbt(*words, **variables):
    """By the name of each model or test, its status and message."""
    outcome = dbtRunner().invoke([*words, "--vars", json.dumps(variables), "--log-level", "none"])
    if outcome.exception:
        raise outcome.exception
    return {each.node.name: (str(each.status), each.message) for each in outcome.result.results}


def passes(*words, **variables):
    results = dbt(*words, **variables)
    equal({name: each for name, each in results.items() if each[0] not in ("success", "pass")}, {})
    return results


def entries():
    """Any change of a view is a record of the catalog, and another group would have other state."""
    return run("""SELECT DISTINCT decode(_key), decode(_value)::JSON ->> '$.current.applicationId',
        decode(_value)::JSON ->> '$.current.revision' FROM raw("_sql-catalog") ORDER BY ALL""")


@check("builds views over a source, and tests them when they have caught up")
def build(_):
    run("INSERT INTO orders (id, country, total) VALUES (1, 'CZ', 5), (2, 'CZ', 20), (3, 'DE', 30)")
    equal(len(passes("build")), 6, "models and tests")
    equal(run("SELECT * FROM revenue ORDER BY ALL"), [("CZ", 20), ("DE", 30)])


@check("a second run keeps the state of an unchanged view")
def again(_):
    before = entries()
    equal(passes("run")["revenue"][1], "UNCHANGED")
    equal(entries(), before)


if os.environ.get("IS_LONG"):

    @check("a changed plain view reaches the materialized view that reads it")
    def changed(_):
        passes("build", least=0)
        equal(run("SELECT * FROM whole"), [(55,)])

    @check("a test fails for a row that breaks it")
    def failing(_):
        run("INSERT INTO orders (id, country, total) VALUES (4, 'AT', 40)")
        until(lambda: run("SELECT * FROM whole") == [(95,)], "the view has the order")
        failed = [name for name, (status, _) in dbt("test", least=0).items() if status == "fail"]
        equal(failed, ["accepted_values_revenue_country__CZ__DE"])

    @check("only a full refresh changes the kind of a view")
    def other_kind(_):
        status, message = dbt("run", "-s", "whole", least=0, whole="materialized_view")["whole"]
        equal((status, "is a VIEW" in message), ("error", True), message)
        passes("run", "-s", "whole", "--full-refresh", least=0, whole="materialized_view")

    @check("a full refresh drops only the readers that it builds again")
    def refresh(_):
        variables = {"least": 0, "whole": "materialized_view"}
        message = dbt("run", "-s", "revenue", "--full-refresh", **variables)["revenue"][1]
        equal("Other views read revenue: whole" in message, True, message)
        passes("run", "--full-refresh", **variables)
        equal(run("SELECT * FROM whole"), [(95,)])

    @check("refuses a table, finds the freshness of a source, and documents the columns")
    def others(_):
        message = dbt("run", "-s", "whole", whole="table")["whole"][1]
        equal("Odradek has no tables" in message, True, message)
        passes("source", "freshness")
        catalog = dbtRunner().invoke(["docs", "generate", "--log-level", "none"]).result
        equal(catalog.errors, None)
        equal(list(catalog.nodes["model.shop.large_orders"].columns), ["id", "country", "total"])
        equal(list(catalog.nodes["model.shop.revenue"].columns), ["country", "total"])


# A command of dbt waits for views, on a machine that may be busy.
checks.CHECK_SECONDS = 180
main()
