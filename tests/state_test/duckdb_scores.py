"""DuckDB's side of the state's test: the totals and ranks of FOLDER/sheets.csv, by the keys in FOLDER/keys.json.

It writes FOLDER/ranks.csv, and prints its best times as JSON. It tries each layout and each form of the sum, and the fastest counts.
"""

import itertools
import json
import os
import sys
import time

import duckdb

os.chdir(sys.argv[1])
with open("keys.json", encoding="utf-8") as file:
    task = json.load(file)
# For each of a candidate's questions: the right option for each elective, and the mediums in which it is dropped.
questions = task["questions"]

# A total is at most 150, so every sum fits one byte.
FORMS = ["CASE WHEN {} THEN 1::UTINYINT ELSE 0::UTINYINT END", "({})::UTINYINT"]

# One row group is one thread's work, so the default would leave a core idle for a part of the time.
LAYOUTS = list(itertools.product(["uncompressed", "snappy"], [34_816, 122_880]))


def balanced_sum(terms):
    if len(terms) == 1:
        return terms[0]
    half = len(terms) // 2
    return f"({balanced_sum(terms[:half])} + {balanced_sum(terms[half:])})"


def query(source, form):
    """Questions that count for the same people are summed first, so that each condition is tested once."""
    groups = {}
    for number, question in enumerate(questions, 1):
        keys, dropped = question["keys"], question["dropped"]
        medium = [f"medium <> {one}" for one in dropped]
        for elective, key in enumerate(keys[:1] if len(set(keys)) == 1 else keys):
            conditions = medium + [f"elective = {elective}"] * (len(set(keys)) > 1)
            groups.setdefault(" AND ".join(conditions), []).append(form.format(f"q{number} = {key}"))
    total = balanced_sum(
        [
            f"{form.format(condition)} * {balanced_sum(terms)}" if condition else balanced_sum(terms)
            for condition, terms in groups.items()
        ]
    )
    dropped = [one for question in questions for one in question["dropped"]]
    maxima = " ".join(f"WHEN {one} THEN {len(questions) - dropped.count(one)}" for one in sorted(set(dropped)))
    return f"""
        SELECT number, total, max, rank() OVER (ORDER BY total / max DESC) AS rank
        FROM (SELECT number, {total} AS total, CASE medium {maxima} ELSE {len(questions)} END AS max FROM {source})
    """


def best_microseconds(sources):
    """Each query is prepared, and its first run warms the caches. All must give the same rows."""
    times = []
    for source, form in itertools.product(sources, FORMS):
        db.execute(f"PREPARE score AS INSERT INTO ranks {query(source, form)}")
        db.execute("TRUNCATE ranks; EXECUTE score")
        db.execute("CREATE TABLE IF NOT EXISTS first_ranks AS FROM ranks")
        if db.execute("FROM first_ranks EXCEPT FROM ranks").fetchone():
            sys.exit(f"{source} gives other rows with {form}")
        for _ in range(task["runs"]):
            db.execute("TRUNCATE ranks")
            begun = time.perf_counter()
            db.execute("EXECUTE score")
            times.append(time.perf_counter() - begun)
    return round(min(times) * 1e6)


db = duckdb.connect(config={"threads": task["threads"], "preserve_insertion_order": False, "autoinstall_known_extensions": False})
db.execute("SET enable_progress_bar = false; SET parquet_metadata_cache = true")
small = ["medium", "elective"] + [f"q{number}" for number in range(1, len(questions) + 1)]
db.execute(f"CREATE TABLE sheets (number UINTEGER, {', '.join(f'{name} UTINYINT' for name in small)})")
db.execute("CREATE TABLE ranks (number UINTEGER, total UTINYINT, max INTEGER, rank BIGINT)")
db.execute("COPY sheets FROM 'sheets.csv' (HEADER false)")
files = [f"'{compression}-{rows}.parquet'" for compression, rows in LAYOUTS]
for file, (compression, rows) in zip(files, LAYOUTS):
    db.execute(f"COPY sheets TO {file} (FORMAT parquet, COMPRESSION {compression}, ROW_GROUP_SIZE {rows})")

figures = {"parquet": best_microseconds(files), "memory": best_microseconds(["sheets"])}
db.execute("COPY (FROM ranks ORDER BY number) TO 'ranks.csv' (HEADER false)")
print(json.dumps(figures))
