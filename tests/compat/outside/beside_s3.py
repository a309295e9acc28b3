"""Runs a command beside the S3 server of the PyPI package moto, which is not ours; there is a bucket `vault` in it."""
import os
import subprocess
import sys
import urllib.request

from moto.server import ThreadedMotoServer

server = ThreadedMotoServer(ip_address="127.0.0.1", port=0, verbose=False)
server.start()
address = "http://127.0.0.1:%d" % server.get_host_and_port()[1]
urllib.request.urlopen(urllib.request.Request(address + "/vault", method="PUT")).close()
variables = {
    "CARECORD_S3": "s3://vault/hospital-a",
    "AWS_ENDPOINT": address,
    "AWS_ALLOW_HTTP": "true",
    "AWS_REGION": "us-east-1",
    "AWS_ACCESS_KEY_ID": "anybody",
    "AWS_SECRET_ACCESS_KEY": "anything",
}
done = subprocess.run(sys.argv[1:], env={**os.environ, **variables}, check=False)
server.stop()
sys.exit(done.returncode)
