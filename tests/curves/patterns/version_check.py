#!/usr/bin/env python3
"""version_check.py CCSIM FOLDER: measures the experiment version_check on a throw-away PostgreSQL whose flush takes 5 ms."""
import subprocess
import sys

from measure import server

if len(sys.argv) != 3:
    sys.exit(__doc__)
with server("postgres", commit_us=5000) as url:
    subprocess.run([sys.argv[1], "run", "version_check", "--on", url, "--warmup", "500ms", "-T", "4s", "--runs", "1",
                    "-o", sys.argv[2]], check=True)
