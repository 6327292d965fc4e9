"""Computes every result of a publication again: python3 recompute.py FOLDER

It follows docs/reference/publications.md and the pages that it links, and shares no
code with the product. Change it only by those pages, so that it keeps testing them.

It scores single choices and questions that people mark. It checks roots and hashes, but
neither signatures nor what a later edition or key may change. The exit code is 1 if
anything differs, and 2 if the folder is unreadable or holds something unsupported.
"""

import base64
import hashlib
import json
import re
import sys
from bisect import bisect_left, bisect_right
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import date
from fractions import Fraction
from functools import cache
from math import ceil, floor
from pathlib import Path
from typing import Any, NamedTuple
from unicodedata import normalize

Json = dict[str, Any]
ZERO = Fraction(0)
HALF = Fraction(1, 2)
LEAST_TO_EQUATE = 1500
# Python counts U+001C to U+001F as white space, but Unicode does not.
BLANK = re.compile(
    r"([^\S\x1c-\x1f]|[\xad\u034f\u061c\u0640\u064b-\u0652\u0656-\u0658\u0670"
    r"\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufe00-\ufe0f\ufeff])*"
)


class UnsupportedError(Exception):
    """The folder holds something that this program cannot judge."""


class Marks(NamedTuple):
    total: Fraction
    maximum: Fraction

    def share(self) -> Fraction:
        return self.total / self.maximum if self.maximum else ZERO


@dataclass
class Publication:
    manifest: Json
    rules: Json
    decisions: Json
    keys: dict[str, Json]
    rulings: dict[tuple[int, int, int], Json]
    sheet_lines: dict[int, bytes]
    fixed_by: list["Publication"]


@dataclass
class Score:
    sheet: Json
    sitting: int
    paper: str
    marks: Marks
    sections: dict[str, Marks]
    has_minimums: bool
    verdicts: Counter[str]
    equated: Marks | None = None
    awarded: Fraction | None = None
    rank: int = 0
    percentile: Fraction = ZERO

    def final(self) -> Marks:
        total, maximum = self.equated or self.marks
        return Marks(total + (self.awarded or ZERO), maximum)


def rounded(value: Fraction, places: int = 4) -> Fraction:
    """A half goes away from zero."""
    size = Fraction(floor(abs(value) * 10**places + HALF), 10**places)
    return size if value >= 0 else -size


def fixed(value: Fraction, places: int) -> str:
    whole, rest = divmod(int(abs(rounded(value, places)) * 10**places), 10**places)
    return f"{'-' if value < 0 else ''}{whole}.{rest:0{places}}"


def decimal(value: Fraction) -> str:
    return fixed(value, 4).rstrip("0").rstrip(".")


def folded(name: str) -> bytes:
    """The methods of bytes touch only ASCII, as the page demands."""
    return b" ".join(name.encode().lower().split())


def require_known(what: str, name: object, *known: object) -> None:
    if name not in known:
        raise UnsupportedError(f"the {what} {name!r} is not supported")


def read(path: Path) -> bytes:
    return path.read_bytes().removeprefix(b"\xef\xbb\xbf").replace(b"\r\n", b"\n")


def lines(path: Path) -> list[bytes]:
    return read(path).splitlines()


def sha256(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def tree_root(leaves: list[bytes]) -> bytes:
    if len(leaves) == 1:
        return hashlib.sha256(b"\0" + leaves[0]).digest()
    split = 1 << ((len(leaves) - 1).bit_length() - 1)
    halves = tree_root(leaves[:split]) + tree_root(leaves[split:])
    return hashlib.sha256(b"\1" + halves).digest()


def read_proof(path: Path) -> tuple[bytes, bytes]:
    """Returns the manifest and the checkpoint's root."""
    rows = lines(path)
    manifest, root = rows[1].removeprefix(b"extra "), rows[rows.index(b"") + 3]
    return base64.b64decode(manifest), base64.b64decode(root)


def read_sheets(folder: Path, editions: int) -> dict[int, bytes]:
    return {
        json.loads(line)["candidate"]: line
        for number in range(1, editions + 1)
        for line in lines(folder / f"sheets/{number}-sheets.jsonl")
    }


def load(folder: Path) -> Publication:
    files = {
        "manifest": read_proof(folder / "publication.tlog-proof")[0],
        "decisions": read(folder / "decisions.json"),
        "marks": read(folder / "marks.jsonl"),
    }
    return parse(folder, files)


def parse(folder: Path, files: Json) -> Publication:
    manifest, decisions = json.loads(files["manifest"]), json.loads(files["decisions"])
    version = manifest["format"], manifest["scoring"]
    require_known("version", version, (1, 1), (2, 2), (3, 3), (4, 4))
    key_lines = lines(folder / "keys.jsonl")[: len(manifest["keys"])]
    keys = [json.loads(line)["key"] for line in key_lines]
    marks = [json.loads(line) for line in files["marks"].splitlines()]
    return Publication(
        manifest=manifest,
        rules=manifest["rules"][-1]["rules"] if manifest["rules"] else {},
        decisions=decisions,
        fixed_by=[parse(folder, each) for each in decisions.get("fixed_by", [])],
        keys={"{paper}v{version}".format(**key["paper"]): key for key in keys},
        rulings={(m["candidate"], m["sitting"], m["item"]): m["ruling"] for m in marks},
        sheet_lines=read_sheets(folder, len(manifest["editions"])),
    )


def root_faults(folder: Path, manifest: Json) -> Iterator[str]:
    first, root = read_proof(folder / "publication.tlog-proof")
    if tree_root([first, *lines(folder / "results.jsonl")]) != root:
        yield "the root of the results differs"
    for number, edition in enumerate(manifest["editions"], 1):
        first, root = read_proof(folder / f"sheets/{number}.tlog-proof")
        computed = tree_root([first, *lines(folder / f"sheets/{number}-sheets.jsonl")])
        if computed != root or root.hex() != edition["root"]:
            yield f"the root of edition {number} differs"


def hash_faults(folder: Path, manifest: Json) -> Iterator[str]:
    for path in (folder / "decisions.json", folder / "marks.jsonl"):
        if sha256(read(path)) != manifest[path.stem]:
            yield f"the hash of {path.name} differs"
    hashes = [sha256(line) for line in lines(folder / "keys.jsonl")]
    if hashes != [key["hash"] for key in manifest["keys"]]:
        yield "the hashes of keys.jsonl differ"


def standing_effects(decisions: Json, kind: str) -> Iterator[Json]:
    effects = [each["effect"] for each in decisions.get("adjustments", [])]
    revoked = {effect.get("revoke") for effect in effects}
    for number, effect in enumerate(effects, 1):
        require_known("adjustment", next(iter(effect)), "annul", "award", "revoke")
        if kind in effect and number not in revoked:
            yield effect[kind]


def main_sitting(decisions: Json, sitting: int) -> int:
    return decisions["sittings"][str(sitting)]["reserve_of"] or sitting


def is_annulled(decisions: Json, sheet: Json, sitting: int) -> bool:
    covering = (sitting, main_sitting(decisions, sitting))
    return any(
        order["sitting"] in covering and sheet["candidate"] in order["candidates"]
        for order in standing_effects(decisions, "annul")
    )


def is_cancelled(decisions: Json, sheet: Json, sitting: int) -> bool:
    entry = decisions["sittings"][str(sitting)]
    places = {each["sitting"]: each.get("place") for each in sheet["attempts"]}
    place = places.get(sitting) or sheet
    began = entry.get("began_at", {}).get(str(sheet["candidate"]))
    district, venue = began or (place["district"], place["seat"][0])
    venues = [(at[0], folded(at[1])) for at, _ in entry.get("cancelled_at", [])]
    return str(district) in entry["cancelled"] or (district, folded(venue)) in venues


def is_void(decisions: Json, sheet: Json, sitting: int) -> bool:
    return any(test(decisions, sheet, sitting) for test in (is_cancelled, is_annulled))


def counting_attempt(decisions: Json, sheet: Json) -> Json | None:
    valid: dict[tuple[int, int], Json] = {
        (main_sitting(decisions, attempt["sitting"]), attempt["sitting"]): attempt
        for attempt in sheet["attempts"]
        if not is_void(decisions, sheet, attempt["sitting"])
    }
    return valid[max(valid)] if valid else None


def is_removed_for_good(decisions: Json, sheet: Json, orders: list[Json]) -> bool:
    sittings = [attempt["sitting"] for attempt in sheet["attempts"]]
    has_sat = any(not is_cancelled(decisions, sheet, each) for each in sittings)
    is_reinstated = any(
        order["kind"] == "reinstate" and order["at"] >= decisions.get("closed_at", 0)
        for order in orders
    )
    return bool(sheet["removed"]) and has_sat and not is_reinstated


def ordered_status(decisions: Json, sheet: Json) -> str | None:
    orders = [o for o in decisions["orders"] if sheet["candidate"] in o["candidates"]]
    stands = None
    for order in orders:
        require_known("order", order["kind"], "withhold", "disqualify", "reinstate")
        if (stands, order["kind"]) != ("disqualify", "withhold"):
            stands = order["kind"]
    if stands == "disqualify" or is_removed_for_good(decisions, sheet, orders):
        return "disqualified"
    return "withheld" if stands == "withhold" else None


def status_without_attempt(decisions: Json, sheet: Json) -> str:
    if sheet["candidate"] in decisions.get("not_received", []):
        return "not-received"
    sittings = [sheet["sitting"] or 0, *(each["sitting"] for each in sheet["attempts"])]
    for number, entry in decisions["sittings"].items():
        if sheet["candidate"] in entry["resit"]:
            sittings.append(int(number))
    last = max(sittings)
    return "cancelled" if last and is_void(decisions, sheet, last) else "absent"


def questions_of(key: Json, medium: Json, attempt: Json) -> dict[int, Json]:
    electives = key.get("electives", {})
    lacking = {
        number
        for name in electives.keys() - attempt["electives"]
        for number in electives[name]
    }
    items = key["items"] | medium.get("items", {})
    return {int(n): item for n, item in items.items() if int(n) not in lacking}


def answers_to(number: int, attempt: Json, ruling: Json) -> list[Json | None]:
    choice = attempt["choices"][number - 1 : number].strip("-")
    answers: list[Json | None] = [{"choice": int(choice, 36)}] if choice else []
    answers = attempt["other"].get(str(number), answers)
    chosen = ruling.get("answer", len(answers))
    return [answers[chosen]] if chosen < len(answers) else answers


def is_blank(answer: Json | None) -> bool:
    if answer is None or "text" not in answer:
        return answer is None
    return bool(BLANK.fullmatch(normalize("NFKD", answer["text"])))


def accepted_keys(item: Json) -> list[Any]:
    keys = [item["key"], *item.get("also", [])]
    for key in keys:
        kind = key if isinstance(key, str) else next(iter(key))
        require_known("kind of question", kind, "choice", "by_hand")
    return keys


def by_person(worth: Fraction, ruling: Json) -> tuple[Fraction, str]:
    if "marks" not in ruling or not 0 <= Fraction(ruling["marks"]) <= worth:
        return ZERO, "undecided"
    given = Fraction(ruling["marks"])
    return given, "right" if given == worth else "partial" if given else "wrong"


def judge(
    item: Json, answers: list[Json | None], ruling: Json, *, needs_answer: bool
) -> tuple[Fraction, str]:
    """Returns what a question brings, and its verdict."""
    worth, keys = Fraction(item["marks"]), accepted_keys(item)
    is_omitted = all(is_blank(answer) for answer in answers)
    require_known("standing", item.get("standing"), None, "dropped", "bonus")
    if item.get("standing") == "dropped":
        return ZERO, "dropped"
    if item.get("standing") == "bonus":
        return (ZERO, "omitted") if needs_answer and is_omitted else (worth, "bonus")
    if is_omitted and len(answers) < 2:
        return ZERO, "omitted"
    if len(answers) > 1 or "by_hand" in keys:
        return by_person(worth, ruling)
    require_known("answer to a single choice", next(iter(answers[0] or {})), "choice")
    if answers[0] in keys:
        return worth, "right"
    return -Fraction(item["penalty"]), "wrong"


def part_marks(
    key: Json, items: dict[int, Json], brought: dict[int, Fraction]
) -> Marks:
    counted = spread = ZERO
    for number in brought:
        if items[number].get("standing") != "dropped":
            counted += Fraction(items[number]["marks"])
        elif number in key.get("spread", []):
            spread += Fraction(items[number]["marks"])
    if not counted:
        return Marks(ZERO, ZERO)
    maximum = counted + spread
    return Marks(rounded(sum(brought.values()) * maximum / counted, 20), maximum)


def add_up(
    key: Json, items: dict[int, Json], brought: dict[int, Fraction]
) -> tuple[Marks, dict[str, Marks]]:
    """Returns the marks of the whole paper, and those of each section."""
    names = {n: each["name"] for each in key.get("sections", []) for n in each["items"]}
    split: dict[str | None, dict[int, Fraction]] = defaultdict(dict)
    for number, marks in brought.items():
        split[names.get(number)][number] = marks
    parts = {name: part_marks(key, items, each) for name, each in split.items()}
    total = rounded(sum((part.total for part in parts.values()), ZERO))
    maximum = sum((part.maximum for part in parts.values()), ZERO)
    return Marks(total, maximum), {
        name: Marks(rounded(part.total), part.maximum)
        for name, part in parts.items()
        if name is not None
    }


def meets_minimums(key: Json, medium: Json, sections: dict[str, Marks]) -> bool:
    minimums = {each["name"]: each.get("minimum") for each in key.get("sections", [])}
    minimums |= medium.get("minimums", {})
    return all(
        minimums[name] is None or marks.total >= Fraction(minimums[name])
        for name, marks in sections.items()
    )


def score_attempt(publication: Publication, sheet: Json, attempt: Json) -> Score:
    sitting = attempt["sitting"]
    paper = publication.decisions["sittings"][str(sitting)]["paper"]
    key = publication.keys[paper]
    medium = key.get("mediums", {}).get(sheet["medium"], {})
    items = questions_of(key, medium, attempt)
    brought, verdicts = {}, Counter[str]()
    for number, item in items.items():
        ruling = publication.rulings.get((sheet["candidate"], sitting, number), {})
        answers = answers_to(number, attempt, ruling)
        is_listed = number in key.get("attempted", [])
        brought[number], verdict = judge(item, answers, ruling, needs_answer=is_listed)
        verdicts[verdict] += 1
    marks, sections = add_up(key, items, brought)
    has_minimums = meets_minimums(key, medium, sections)
    return Score(sheet, sitting, paper, marks, sections, has_minimums, verdicts)


def scaled(marks: Marks, maximum: Fraction) -> Fraction:
    return rounded(marks.share() * maximum) if marks.maximum else marks.total


class Distribution:
    """It holds the scaled totals of one paper, each at its nearest whole mark."""

    def __init__(self, group: list[Score]) -> None:
        self.maximum = max(score.marks.maximum for score in group)
        self.wholes = sorted(floor(scaled(s.marks, self.maximum) + HALF) for s in group)

    def below_and_at(self, mark: int) -> tuple[int, int]:
        below = bisect_left(self.wholes, mark)
        return below, bisect_right(self.wholes, mark) - below

    def proportion(self, marks: Marks) -> Fraction:
        mark, rest = divmod(scaled(marks, self.maximum) + HALF, 1)
        below, at = self.below_and_at(mark)
        return (below + rest * at) / len(self.wholes)

    def total_at(self, proportion: Fraction) -> Fraction:
        position = proportion * len(self.wholes)
        mark = self.wholes[min(floor(position), len(self.wholes) - 1)]
        below, at = self.below_and_at(mark)
        if below and position == below:
            return Fraction(mark + self.wholes[below - 1], 2)
        return rounded(mark - HALF + (position - below) / at)


@dataclass
class Normalisation:
    scale: list[Distribution]
    treatments: dict[str, str]
    percentiles: dict[str, Distribution]

    def worth(self, paper: str, marks: Marks) -> Marks:
        proportion = self.percentiles[paper].proportion(marks)
        maximum = max(each.maximum for each in self.scale)
        totals = (Marks(each.total_at(proportion), each.maximum) for each in self.scale)
        added = sum((scaled(total, maximum) for total in totals), ZERO)
        total = max(min(ZERO, scaled(marks, maximum)), rounded(added / len(self.scale)))
        return Marks(min(total, maximum), maximum)


def choose_scale(
    decisions: Json, said: Json, sizes: dict[str, int]
) -> tuple[list[str], set[str]]:
    """Returns the papers of the scale, and the regular papers."""
    named = [paper for paper in said if said[paper] == "base"]
    free = sorted(paper for paper in sizes if paper not in said)
    large = {paper for paper in sizes if sizes[paper] >= LEAST_TO_EQUATE}
    if "normalisation" not in decisions:
        return named or sorted(free, key=lambda paper: -sizes[paper])[:1], large
    if decisions["normalisation"]["method"] != "as-scored":
        require_known("method", decisions["normalisation"]["method"], "mean")
    shifts = sizes.keys() & {
        each["paper"]
        for each in decisions["sittings"].values()
        if len(sizes) == 1 or not (each["reserve_of"] or each["resit"])
    }
    regular = large & shifts & set(decisions["normalisation"]["by_lot"])
    regular = {paper for paper in regular if said.get(paper) != "as-scored"}
    unnamed = [paper for paper in free if paper in shifts]
    forced = [paper for paper in shifts if said.get(paper) == "equate"]
    return named or list(regular) or (unnamed if len(unnamed) == 1 else forced), regular


def declared_scale(publication: Publication) -> set[str] | None:
    """Returns the papers that officers declared, or None for an older method."""
    rules, decisions = publication.rules, publication.decisions
    signed = decisions.get("normalisation", {}).get("scale")
    if signed is None and "scale" not in rules:
        return None
    versions = publication.manifest["rules"]
    if signed is not None and (not versions or versions[-1]["at"] <= decisions["closed_at"]):
        return set(signed)
    said = rules.get("papers", {})
    named = {*rules.get("scale", []), *(paper for paper in said if said[paper] == "base")}
    return named or {paper for paper in signed if said.get(paper) != "as-scored"}


def distributions(ranked: list[Score]) -> dict[str, Distribution]:
    papers = {score.paper for score in ranked}
    return {p: Distribution([s for s in ranked if s.paper == p]) for p in papers}


def fresh_normalisation(publication: Publication, ranked: list[Score]) -> Normalisation:
    said, own = publication.rules.get("papers", {}), distributions(ranked)
    sizes = {paper: len(each.wholes) for paper, each in own.items()}
    if (declared := declared_scale(publication)) is None:
        scale, regular = choose_scale(publication.decisions, said, sizes)
        treatments = dict.fromkeys(regular if regular >= set(scale) else (), "equate") | said
    else:
        is_only_paper = len(sizes) == 1 and not said.keys() & sizes.keys()
        scale = [paper for paper in sizes if is_only_paper or paper in declared]
        by_lot = publication.decisions.get("normalisation", {}).get("by_lot", [])
        regular = {paper for paper in by_lot if sizes.get(paper, 0) >= LEAST_TO_EQUATE}
        has_regular_base = any(said.get(paper) == "base" for paper in regular)
        treatments = dict.fromkeys(regular if has_regular_base else (), "equate")
        treatments |= said | dict.fromkeys(scale, "equate")
    treatments |= {scale[0]: "base"} if len(scale) == 1 else {}
    return Normalisation([own[p] for p in scale if p in own], treatments, own)


def fixed_normalisation(publication: Publication, ranked: list[Score]) -> Normalisation:
    """It works from the carried results, and does not trust the numbers in `fixed`."""
    first = publication.fixed_by[0]
    declared = fresh_normalisation(first, score_ranked(first))
    later = dict.fromkeys(declared_scale(publication) or (), "equate")
    found = Normalisation(declared.scale, later, distributions(ranked))
    for result in reversed(publication.fixed_by):
        totals = distributions(score_ranked(with_keys(result, publication.keys)))
        said = dict.fromkeys(declared_scale(result) or (), "equate")
        said = declared.treatments if result is first else said | result.rules.get("papers", {})
        found.percentiles |= totals
        found.treatments |= {paper: said[paper] for paper in totals if paper in said}
    found.treatments |= publication.rules.get("papers", {})
    return found


def with_keys(result: Publication, keys: dict[str, Json]) -> Publication:
    for _, sitting, item in result.rulings:
        paper = result.decisions["sittings"][str(sitting)]["paper"]
        old, new = (k[paper]["items"][str(item)]["marks"] for k in (result.keys, keys))
        require_known("changed worth of a marked question", new, old)
    return replace(result, keys=keys)


def equate(publication: Publication, ranked: list[Score]) -> None:
    choose = fixed_normalisation if publication.fixed_by else fresh_normalisation
    normalisation = choose(publication, ranked)
    worth = cache(normalisation.worth)
    method = publication.decisions.get("normalisation", {}).get("method")
    default = method if method == "as-scored" else None
    for score in ranked:
        treatment = normalisation.treatments.get(score.paper, default)
        if treatment == "equate" and normalisation.scale:
            score.equated = worth(score.paper, score.marks)
        elif treatment not in ("base", "as-scored"):
            raise UnsupportedError(f"the rules do not decide how {score.paper} counts")


def award(decisions: Json, ranked: list[Score]) -> None:
    awards = list(standing_effects(decisions, "award"))
    for score in ranked:
        number = str(score.sheet["candidate"])
        if given := [Fraction(each[number]) for each in awards if number in each]:
            total, maximum = score.equated or score.marks
            score.awarded = max(ZERO, min(sum(given, ZERO), maximum - total))


def tie_value(rule: str, score: Score) -> Fraction | int | None:
    """The lower value comes first, and None comes last."""
    if rule.startswith("section:"):
        shares = {folded(name): -each.share() for name, each in score.sections.items()}
        return shares.get(folded(rule.removeprefix("section:")))
    if rule == "fewer-wrong":
        return score.verdicts["wrong"]
    if rule == "number":
        return int(score.sheet["candidate"])
    require_known("tie-break", rule, "older", "younger")
    if not score.sheet["date_of_birth"]:
        return None
    day = date.fromisoformat(score.sheet["date_of_birth"]).toordinal()
    return day if rule == "older" else -day


def merit(tie_breaks: list[str], score: Score) -> list[tuple[bool, Fraction | int]]:
    values = [-score.final().share(), *(tie_value(rule, score) for rule in tie_breaks)]
    return [(value is None, value or 0) for value in values]


def rank(tie_breaks: list[str], ranked: list[Score]) -> None:
    merits = sorted(merit(tie_breaks, score) for score in ranked)
    shares = sorted(score.final().share() for score in ranked)
    for score in ranked:
        score.rank = 1 + bisect_left(merits, merit(tie_breaks, score))
        at_most = bisect_right(shares, score.final().share())
        score.percentile = Fraction(100 * at_most, len(ranked))


def pass_percentage(rules: Json, sheet: Json) -> Fraction:
    relaxed = [
        rule
        for rule in rules.get("relaxed", [])
        if (rule.get("disability") and sheet["disability"])
        or folded(sheet["category"]) in map(folded, rule.get("categories", []))
    ]
    return min(Fraction(rule["pass"].removesuffix("%")) for rule in relaxed or [rules])


def needed_marks(rules: Json, score: Score) -> Fraction:
    rounding, percentage = rules["rounding"], pass_percentage(rules, score.sheet)
    require_known("rounding", rounding, "exact", "marks-down", "percent-nearest")
    if rounding == "percent-nearest":
        percentage = ceil(percentage) - HALF
    product = percentage * score.final().maximum / 100
    if rounding == "marks-down":
        return Fraction(floor(product))
    return Fraction(ceil(product * 10_000), 10_000)


def status_by_marks(rules: Json, score: Score) -> str:
    if not rules.get("pass"):
        return "scored"
    total, maximum = score.final()
    passes = total >= needed_marks(rules, score) and maximum > 0 and score.has_minimums
    return "qualified" if passes else "not-qualified"


def written(marks: Marks) -> Json:
    return {"total": decimal(marks.total), "max": decimal(marks.maximum)}


def result_of(rules: Json, score: Score) -> Json:
    return {
        "sitting": score.sitting,
        "paper": score.paper,
        "marks": written(score.marks),
        "sections": {name: decimal(s.total) for name, s in score.sections.items()},
        "equated": written(score.equated) if score.equated else None,
        "awarded": None if score.awarded is None else decimal(score.awarded),
        "needed": decimal(needed_marks(rules, score)) if rules.get("pass") else None,
        "rank": score.rank,
        "percentile": fixed(score.percentile, 7),
    }


def score_ranked(publication: Publication) -> list[Score]:
    decisions, ranked = publication.decisions, []
    for sheet in map(json.loads, publication.sheet_lines.values()):
        attempt = counting_attempt(decisions, sheet)
        if attempt and ordered_status(decisions, sheet) != "disqualified":
            ranked.append(score_attempt(publication, sheet, attempt))
    return ranked


def score_all(publication: Publication) -> dict[int, Score]:
    ranked = score_ranked(publication)
    equate(publication, ranked)
    award(publication.decisions, ranked)
    rank(publication.rules.get("tie_breaks", []), ranked)
    return {score.sheet["candidate"]: score for score in ranked}


def outcome(publication: Publication, sheet: Json, score: Score | None) -> Json:
    if score and score.verdicts["undecided"]:
        # No publication may have this status, so the candidate will be named.
        return {"status": "undecided"}
    if status := ordered_status(publication.decisions, sheet):
        return {"status": status}
    if score is None:
        return {"status": status_without_attempt(publication.decisions, sheet)}
    rules = publication.rules
    return {"status": status_by_marks(rules, score), "result": result_of(rules, score)}


def compute(publication: Publication) -> dict[int, Json]:
    sheet_lines = publication.sheet_lines
    leaves = {n: {"candidate": n, "sheet": sha256(s)} for n, s in sheet_lines.items()}
    if publication.manifest["heading"]["stage"] != "provisional":
        sheets = [json.loads(line) for line in sheet_lines.values()]
        scores = score_all(publication)
        for sheet in sheets:
            number = sheet["candidate"]
            leaves[number] |= outcome(publication, sheet, scores.get(number))
    return leaves


def differences(declared: object, computed: object, field: str = "") -> Iterator[str]:
    if isinstance(declared, dict) and isinstance(computed, dict):
        for name in sorted(declared.keys() | computed.keys()):
            path = f"{field}.{name}" if field else name
            yield from differences(declared.get(name), computed.get(name), path)
    elif declared != computed:
        yield f"{field} is declared as {declared}, but computed as {computed}"


def result_faults(folder: Path, publication: Publication) -> Iterator[str]:
    leaves = [json.loads(line) for line in lines(folder / "results.jsonl")]
    declared = {leaf["candidate"]: leaf for leaf in leaves}
    computed = compute(publication)
    if [leaf["candidate"] for leaf in leaves] != sorted(computed):
        yield "the results do not have each candidate once, in ascending order"
    for number in sorted(declared.keys() | computed.keys()):
        for each in differences(declared.get(number, {}), computed.get(number, {})):
            yield f"candidate {number}: {each}"
    manifest = publication.manifest
    counts = Counter(leaf["status"] for leaf in computed.values() if "status" in leaf)
    yield from differences(manifest["counts"], counts, "counts")
    yield from differences(manifest["candidates"], len(computed), "candidates")


def audit(folder: Path) -> int:
    publication = load(folder)
    faults = [
        *root_faults(folder, publication.manifest),
        *hash_faults(folder, publication.manifest),
        *result_faults(folder, publication),
    ]
    agreement = f"The root and all {len(publication.sheet_lines)} results agree."
    print("\n".join(faults) or agreement)
    return 1 if faults else 0


def main(arguments: list[str]) -> int:
    if len(arguments) != 1:
        print(__doc__, file=sys.stderr)
        return 2
    try:
        return audit(Path(arguments[0]))
    except UnsupportedError as error:
        print(f"The folder cannot be checked: {error}.", file=sys.stderr)
    except (OSError, ValueError, LookupError, TypeError) as error:
        print(f"The folder cannot be read: {error}.", file=sys.stderr)
    return 2


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
