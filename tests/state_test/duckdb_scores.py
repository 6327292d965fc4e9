"""DuckDB's side of the state's test: all results from the auditor's files. Usage: PUBLICATION OUT RUNS THREADS

It tries each reader, with and without the sheets' hashes, and prints the two best times as JSON.
All must give the same rows, which it writes to OUT in the form of results.jsonl.

The queries handle only what this exam has: one edition, one paper, one attempt and one elective each, choices of one mark without
a penalty, questions dropped by medium, pass marks that are rounded down, and withheld results. They check no signature.
"""

import base64
import itertools
import json
import os
import sys
import time
from pathlib import Path

import duckdb

SHEETS = "'sheets/1-sheets.jsonl'"
FIELDS = {"candidate": "UINTEGER", "category": "VARCHAR", "disability": "BOOLEAN", "medium": "VARCHAR"}
ATTEMPT = {"sitting": "UINTEGER", "electives": "VARCHAR[]", "choices": "VARCHAR"}

# No sheet has this character, so it stands in a key for the questions that do not count.
UNCOUNTED = "?"


def readers():
    """Returns the sources of sheets that hash each line, and those that do not. `read_json` cannot give a line's text."""
    columns = FIELDS | {"attempts": f"STRUCT({', '.join(' '.join(field) for field in ATTEMPT.items())})[]"}
    parsed = f"unnest(json_transform(line, '{json.dumps(FIELDS | {'attempts': [ATTEMPT]})}'))"
    lines = [
        f"read_ndjson_objects({SHEETS}) AS lines(line)",
        f"read_csv({SHEETS}, columns = {{line: 'VARCHAR'}}, delim = '\t', quote = '', escape = '', header = false, auto_detect = false)",
    ]
    hashing = [f"SELECT sha256(line) AS sheet, {parsed} FROM {source}" for source in lines]
    plain = [f"SELECT NULL AS sheet, * FROM read_json({SHEETS}, format = 'newline_delimited', columns = {columns})"]
    return hashing, plain


def read_inputs():
    """Returns the newest key, the newest rules, and the numbers of the withheld."""
    lines = Path("publication.tlog-proof").read_bytes().splitlines()
    manifest = json.loads(base64.b64decode(next(line for line in lines if line.startswith(b"extra ")).split()[1]))
    key = json.loads(Path("keys.jsonl").read_bytes().splitlines()[-1])["key"]
    orders = json.loads(Path("decisions.json").read_bytes())["orders"]
    return key, manifest["rules"][-1]["rules"], [number for order in orders for number in order["candidates"]]


def sections_of(key, elective):
    """Returns the questions that somebody with this elective has, by the section's name."""
    others = {item for name, items in key["electives"].items() if name != elective for item in items}
    own = [(section["name"], sorted(set(section["items"]) - others)) for section in key["sections"]]
    return {name: items for name, items in own if items}


def key_rows(key):
    """Yields a row for each medium and elective: the maximum, and for each section its start, length and right options."""
    for medium, elective in itertools.product(["", *key["mediums"]], key["electives"]):
        items = key["items"] | key["mediums"].get(medium, {}).get("items", {})
        right = {int(number): str(item["key"]["choice"]) for number, item in items.items() if "standing" not in item}
        cells, maximum = [], 0
        for section in sections_of(key, elective).values():
            counted, numbers = right.keys() & section, range(section[0], section[-1] + 1)
            cells += [numbers.start, len(numbers), "".join(right[one] if one in counted else UNCOUNTED for one in numbers)]
            maximum += len(counted)
        yield (medium, elective, maximum, *cells)


def pass_percent(rules):
    cases = [
        f"WHEN category IN {rule['categories']} OR (disability AND {rule['disability']}) THEN {rule['pass'].rstrip('%')}"
        for rule in rules["relaxed"]
    ]
    return f"CASE {' '.join(cases)} ELSE {rules['pass'].rstrip('%')} END"


def compute(reader):
    """Fills the table `results`. One `hamming` scores a whole section, and only the distinct shares are sorted for the ranks."""
    key, rules, withheld = read_inputs()
    # A sheet leaves out the unanswered questions at its end.
    choices = f"attempt.choices || '{'-' * len(key['items'])}'"
    parts = range(len(sections_of(key, next(iter(key["electives"])))))
    rows = key_rows(key)
    db.execute(f"""
        CREATE TABLE results AS
        WITH keys(medium, elective, max, {", ".join(f"start{n}, length{n}, key{n}" for n in parts)}) AS (VALUES {", ".join(map(str, rows))}),
        sheets AS (
            SELECT candidate, sheet, attempt.sitting, attempt.electives[1] AS elective, {choices} AS choices,
                CASE WHEN medium IN {list(key["mediums"])} THEN medium ELSE '' END AS medium, {pass_percent(rules)} AS pass
            FROM (SELECT *, unnest(attempts) AS attempt FROM ({reader}))),
        scores AS MATERIALIZED (
            SELECT *, {" + ".join(f"section{n}" for n in parts)} AS total FROM (
                SELECT candidate, sheet, sitting, elective, max, pass * max // 100 AS needed,
                    {", ".join(f"length{n} - hamming(substring(choices, start{n}, length{n}), key{n}) AS section{n}" for n in parts)}
                FROM sheets JOIN keys USING (medium, elective))),
        shares AS (
            SELECT total, max, sum(count(*)) OVER (ORDER BY total / max) AS at_most, sum(count(*)) OVER () AS ranked
            FROM scores GROUP BY total, max),
        ranks AS (
            SELECT total, max, (ranked - at_most + 1)::UINTEGER AS rank,
                ((2000000000 * at_most + ranked) // (2 * ranked))::UINTEGER AS percentile
            FROM shares)
        SELECT *, CASE
            WHEN candidate IN (SELECT unnest('{withheld}'::UINTEGER[])) THEN 'withheld'
            WHEN total >= needed THEN 'qualified' ELSE 'not-qualified' END AS status
        FROM scores JOIN ranks USING (total, max)
    """)


def best_microseconds(sources):
    """The very first run leaves its rows in `first`. All later runs must give those again."""
    times = []
    for reader in sources * int(runs):
        begun = time.perf_counter()
        compute(reader)
        times.append(time.perf_counter() - begun)
        db.execute("CREATE TABLE IF NOT EXISTS first AS FROM results")
        columns = "*" if "sha256" in reader else "* EXCLUDE sheet"
        if db.execute(f"SELECT {columns} FROM first EXCEPT SELECT {columns} FROM results").fetchall():
            sys.exit(f"{reader} gives other rows")
        db.execute("DROP TABLE results")
    return round(min(times) * 1e6)


def leaves():
    """Yields the rows of `first` as a publication has them. This only renames and formats, and is not timed."""
    key = read_inputs()[0]
    sections = {elective: sections_of(key, elective) for elective in key["electives"]}
    names = [column[0] for column in db.execute("FROM first ORDER BY candidate").description]
    for cells in iter(db.fetchone, None):
        row = dict(zip(names, cells))
        leaf = {name: row[name] for name in ["candidate", "sheet", "status"]}
        if row["status"] != "withheld":
            leaf["result"] = {
                "sitting": row["sitting"],
                "paper": "{paper}v{version}".format(**key["paper"]),
                "marks": {"total": str(row["total"]), "max": str(row["max"])},
                "sections": {name: str(row[f"section{n}"]) for n, name in enumerate(sections[row["elective"]])},
                "needed": str(row["needed"]),
                "rank": row["rank"],
                "percentile": "{}.{:07}".format(*divmod(row["percentile"], 10**7)),
            }
        yield leaf


publication, out, runs, threads = sys.argv[1:]
with open(out, "w", encoding="utf-8") as file:
    os.chdir(publication)
    db = duckdb.connect(config={"threads": threads, "preserve_insertion_order": False, "autoinstall_known_extensions": False})
    # The planner cannot know how many lines a file has. Each join is written with its small side on the right, where it is hashed.
    db.execute("SET enable_progress_bar = false; SET disabled_optimizers = 'join_order,build_side_probe_side'")
    with_hashes, without_hashes = map(best_microseconds, readers())
    file.writelines(json.dumps(leaf) + "\n" for leaf in leaves())
print(json.dumps({"with_hashes": with_hashes, "without_hashes": without_hashes}))
