"""`generate.py SCALE FOLDER`: writes TPC-H's tables as JSON lines, and its queries with their answers."""

import json
import sys
from pathlib import Path

import duckdb
import duckdb_extension_tpch

scale, folder = sys.argv[1], Path(sys.argv[2])
database = duckdb.connect(config={"autoinstall_known_extensions": False})
(extension,) = Path(duckdb_extension_tpch.__path__[0]).glob("**/*.duckdb_extension")
database.load_extension(str(extension))
database.execute(f"CALL dbgen(sf = {scale})")

tables = []
for (name,) in database.sql("SHOW TABLES").fetchall():
    columns = database.sql(f"DESCRIBE {name}").fetchall()
    tables.append({"name": name, "columns": [{"name": each[0], "type": each[1]} for each in columns]})
    database.execute(f"COPY {name} TO '{folder / name}.jsonl' (FORMAT json)")

rows = database.sql(
    f"""SELECT query_nr, query, answer FROM tpch_queries() JOIN tpch_answers() USING (query_nr)
    WHERE scale_factor = {scale} ORDER BY query_nr"""
).fetchall()
queries = [{"number": number, "text": text, "answer": answer} for number, text, answer in rows]
(folder / "benchmark.json").write_text(json.dumps({"tables": tables, "queries": queries}))
