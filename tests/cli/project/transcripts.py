#!/usr/bin/env python3
"""transcripts.py PAGE...: runs each `$ ` line of the blocks marked `console`, and prints those whose output differs from the page.

The commands run on a terminal, in the current folder, with the ccsim on the PATH. A block that follows the words "as `NAME`:"
is saved under that name first. A line `...` stands for omitted output, and so does the end of a transcript. Line breaks and
the widths of columns do not count. A command must exit with 0, unless its comment says `exit code N`.
"""
import os
import pty
import re
import subprocess
import sys
from pathlib import Path


def words_of(text):
    """Puts one blank before and after each word, so that a search matches only whole words."""
    return " ".join(["", *text.split(), ""])


def run_on_terminal(command):
    reader, writer = pty.openpty()
    process = subprocess.Popen(command, shell=True, stdin=subprocess.DEVNULL, stdout=writer,
                               env={**os.environ, "NO_COLOR": "1", "COLUMNS": "130"})
    os.close(writer)
    output = b""
    try:
        while chunk := os.read(reader, 65536):
            output += chunk
    except OSError:  # Linux reports the end of a terminal's output in this way.
        pass
    os.close(reader)
    return process.wait(), output.decode()


def matches(transcript):
    command, _, shown = transcript.partition("\n")
    status, output = run_on_terminal(command)

    announced = re.search(r"# exit code (\d+)", command)
    if status != (int(announced[1]) if announced else 0):
        print(f"$ {command}\nexits with {status}:\n{output}")
        return False

    rest = words_of(output)
    for passage in re.split(r"^\.\.\.$", shown, flags=re.M):
        _, found, after = rest.partition(words_of(passage))
        if not found:
            print(f"$ {command}\ndoes not print:\n{passage}\nIt prints:\n{output}")
            return False
        rest = " " + after
    return True


def main():
    failed = False
    checked = set()  # A plan takes long, so a transcript that two pages show for the same files runs only once.
    for page in sys.argv[1:]:
        text = Path(page).read_text()
        files = tuple(re.findall(r"as `(\w+\.\w+)`:\n\n```\w+\n(.*?)```", text, re.S))
        for name, content in files:
            Path(name).write_text(content)

        blocks = "".join(re.findall(r"```console\n(.*?)```", text, re.S))
        transcripts = re.split(r"^\$ ", blocks, flags=re.M)[1:]
        if not transcripts:
            sys.exit(f"{page} has no transcript")
        for transcript in transcripts:
            if (files, transcript) not in checked and not matches(transcript):
                print(f"That transcript is in {page}.")
                failed = True
        checked.update((files, transcript) for transcript in transcripts)
    sys.exit(1 if failed else 0)


main()
