"""scan.py ROUNDS TABLE...: reads all values of each table with DuckDB, in turns, and prints JSON."""
import json
import sys
import time
from importlib import import_module
from pathlib import Path

import duckdb


def connect():
    database = duckdb.connect(
        config={"autoinstall_known_extensions": False, "autoload_known_extensions": False}
    )
    for name in ["httpfs", "avro", "iceberg"]:
        folder = Path(import_module(f"duckdb_extension_{name}").__path__[0])
        (extension,) = folder.glob("**/*.duckdb_extension")
        database.load_extension(str(extension))
    return database


rounds, *tables = sys.argv[1:]
scans = {table: {"times": []} for table in tables}
for _ in range(int(rounds)):
    for table, scan in scans.items():
        # A new database has nothing cached.
        with connect() as database:
            start = time.perf_counter()
            query = "SELECT count(*), sum(hash(t))::text FROM iceberg_scan(?) t"
            scan["rowCount"], scan["checksum"] = database.execute(query, [table]).fetchone()
            scan["times"].append(1000 * (time.perf_counter() - start))
print(json.dumps(list(scans.values())))
