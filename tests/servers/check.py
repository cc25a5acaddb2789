#!/usr/bin/python3
"""Checks that the SQL of `ccsim play --sql` gives the printed outcome on real servers, for random schedules.

A schedule that differs is played again, because a server may wake waiters in any order, and InnoDB's purge may need more
time. If it still differs, it counts as a race if ccsim says that its outcome depends on purge or on that order. Any other
difference gives the exit code 1."""
import json
import re
import subprocess
import sys
from typing import Optional

from draw import IDS, Drawer
from server import Json, check_each, file_of, parser_for, play_on

NAMES = {number: row for row, number in IDS.items()}
PURGE_PAUSES_MS = [10, 30, 100, 300, 600]  # for each try
HOLD_PURGE = "START TRANSACTION WITH CONSISTENT SNAPSHOT"


def statements(sql: str) -> list[str]:
    return [part.strip() for part in sql.split(";") if re.sub(r"/\*.*?\*/", "", part).strip()]


def ends_during(play: Json, index: int) -> int:
    return play["steps"][index].get("resumed_after", play["steps"][index].get("ran_after", index))


class Schedule:
    """A played schedule as a file of SQL, with one session for each transaction. Steps that ccsim skips are left out."""

    def __init__(self, program: str, product: str, seed: int) -> None:
        self.seed, self.case, self.is_innodb = seed, Drawer(product, seed).case(), product in ("mysql", "mariadb")
        self.play = json.loads(subprocess.run([program, "play", "-", "--sql", "--json", *self.case.flags], input=self.case.text,
                                              text=True, capture_output=True, check=True).stdout)
        self.sql = [statements(step["sql"]) if step["outcome"] != "skip" else [] for step in self.play["steps"]]
        self.lines: list[Json] = []
        self.tries = 0
        self.difference: Optional[str] = None

    def add(self, session: str, sql: str, now: int, is_own: bool = False) -> None:
        self.lines.append({"session": session, "sql": sql, "now": now, "is_own": is_own})

    def purges_after(self, now: int) -> bool:
        """In a schedule, ccsim purges whenever no step can run. That matters if a transaction has ended, and left garbage."""
        steps = self.play["steps"]
        has_garbage = any(step["op"][0] == "d" or step["op"][0] == "w" and "INDEX" in self.play["sql_setup"] for step in steps[:now + 1])
        return self.is_innodb and has_garbage and any(
            (step["op"][0] in "caf" or step["outcome"] == "abort") and ends_during(self.play, index) == now for index, step in enumerate(steps))

    def text(self) -> str:
        """The session T0 holds purge back with a snapshot. To let purge run, it ends the snapshot, and commits changes."""
        self.lines, setup = [], statements(self.play["sql_setup"])
        if self.is_innodb:
            setup += ["CREATE TABLE kick (v INT)", "INSERT INTO kick VALUES (0)"]
            self.add("T0", HOLD_PURGE, 0)
        for now, step in enumerate(self.play["steps"]):
            session = "T" + re.findall(r"\d+", step["op"])[0]
            for sql in self.sql[now]:
                self.add(session, sql, now, is_own=True)
            for sql in statements(step.get("sql_after", "")):
                self.add(session, sql, now)
            if self.purges_after(now):
                for sql in ["COMMIT", *["UPDATE kick SET v = v + 1", f"DO sleep({PURGE_PAUSES_MS[self.tries] / 1000})"] * 3, HOLD_PURGE]:
                    self.add("T0", sql, now)
        return "-- pace: purge keeps up\n" * self.is_innodb + file_of(setup, self.lines)

    def cut_failed_step(self, measured: Json) -> bool:
        """A client sends no further statement of a step after an error. A file does, so it must be played again without them."""
        for event in measured["events"]:
            number = event["step"]
            if number is not None and measured["steps"][number]["code"] is not None and self.lines[number]["is_own"]:
                now = self.lines[number]["now"]
                sent = sum(line["is_own"] and line["now"] == now for line in self.lines[:number + 1])
                if sent < len(self.sql[now]):
                    del self.sql[now][sent:]
                    return True
        return False

    def printed(self, index: int) -> Json:
        step = self.play["steps"][index]
        if not self.sql[index] or step["outcome"] == "wait":
            return {}
        return {"ends_during": ends_during(self.play, index), "error": step.get("error_code"),
                "rows": sorted(step["rows"]) if "rows" in step else None, "count": step.get("count")}

    def answers(self, measured: Json) -> dict[int, Json]:
        """The answer to the last statement of each step, if it has one."""
        last = {line["now"]: number for number, line in enumerate(self.lines) if line["is_own"]}
        answers, now = {}, 0
        for event in measured["events"]:
            index = self.lines[event["step"]]["now"] if event["step"] is not None else now
            now = max(now, index)
            if event["kind"] in ("done", "resumed") and last.get(index) == event["step"]:
                step, kind = measured["steps"][event["step"]], self.play["steps"][index]["op"][0]
                reads, writes = kind in "rqus" and step["code"] is None, kind in "wid" and step["code"] is None
                answers[index] = {"ends_during": now, "error": step["code"], "count": step["count"] if writes else None,
                                  "rows": sorted([NAMES[number], value] for number, value in step["rows"]) if reads else None}
        return answers

    def compare(self, measured: Json) -> Optional[str]:
        answers = self.answers(measured)
        for index, step in enumerate(self.play["steps"]):
            if self.printed(index) != answers.get(index, {}):
                return f"step {index} {step['op']}: {step['sql']}\n  ccsim:  {self.printed(index)}\n  server: {answers.get(index, {})}"
        final = {NAMES[number]: value for table, rows in measured["final"].items() if table != "kick" for number, value in rows}
        return None if final == self.play["final"] else f"the final state\n  ccsim:  {self.play['final']}\n  server: {final}"

    def is_settled_by(self, measured: Json) -> bool:
        if "error" not in measured and self.cut_failed_step(measured):
            return False
        self.difference = measured.get("error") or self.compare(measured)
        self.tries += 1
        return self.difference is None or self.tries == len(PURGE_PAUSES_MS)


def check(program: str, product: str, seeds: range) -> bool:
    print(f"{product}: seeds {seeds[0]} to {seeds[-1]}", flush=True)
    schedules = pending = [Schedule(program, product, seed) for seed in seeds]
    while pending:
        plays = play_on(program, product, [schedule.text() for schedule in pending])
        pending = [schedule for schedule, measured in zip(pending, plays) if not schedule.is_settled_by(measured)]
    retried, races, wrong = [], [], []
    for schedule in schedules:
        if schedule.difference is None:
            retried += [schedule.seed] if schedule.tries > 1 else []
            continue
        (races if any(chance["kind"] != "pace" for chance in schedule.play["depends_on"]) else wrong).append(schedule.seed)
        print(f"\nseed {schedule.seed}: {' '.join(schedule.case.flags)}\n{schedule.case.text}{schedule.difference}\n")
    print(f"{product}: {len(seeds) - len(races) - len(wrong)} of {len(seeds)} schedules give the printed outcome. "
          f"After another try: {retried}. Races that ccsim names: {races}. Wrong: {wrong}", flush=True)
    return not wrong


def main() -> int:
    asked = parser_for(__doc__, 200).parse_args()
    return check_each(asked, lambda product: check(asked.program, product, range(asked.seed, asked.seed + asked.count)))


if __name__ == "__main__":
    sys.exit(main())
