"""The Python insurer SDK as a child process of `claims-clients`: clerk.py NETWORK CLERK PLAN...

For each claim id on standard input, it decides the claim and prints its explanation as one line of JSON.
"""

import json
import sys

from carecord import connect

network, clerk, *plans = sys.argv[1:]
claims = connect(network, clerk, plans).claims
for line in sys.stdin:
    claim = next(it for it in claims.waiting() if it["id"] == line.strip())
    claims.decide(claim)
    print(json.dumps(claims.explanation(claim)), flush=True)
