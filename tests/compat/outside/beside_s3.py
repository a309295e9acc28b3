"""`beside_s3.py run MINIO COMMAND...` runs a command beside a MinIO server, once for each state of versioning.

The command can call this script too, as `$CARECORD_S3_CONTROL`: `versioning STATE` changes the bucket, and `keys` prints the
key of every version and delete marker. Those use AWS's own client, so they do not depend on the code under test.
"""

import os
import socket
import subprocess
import sys
import tempfile
from typing import Any

import boto3
from botocore.config import Config

USER, PASSWORD = "synthetic", "synthetic-password"


def client() -> Any:
    retries = Config(retries={"max_attempts": 10}, proxies={})
    return boto3.client("s3", endpoint_url=os.environ["AWS_ENDPOINT"], region_name="us-east-1", config=retries)


def bucket() -> str:
    return os.environ["CARECORD_S3"].split("/")[2]


def versioning(state: str) -> None:
    client().put_bucket_versioning(Bucket=bucket(), VersioningConfiguration={"Status": state})


def keys() -> None:
    listing = client().list_object_versions(Bucket=bucket())
    for entry in listing.get("Versions", []) + listing.get("DeleteMarkers", []):
        print(entry["Key"])


def in_each_bucket(command: list[str]) -> None:
    client().create_bucket(Bucket="locked", ObjectLockEnabledForBucket=True)
    lock = {"ObjectLockEnabled": "Enabled", "Rule": {"DefaultRetention": {"Mode": "COMPLIANCE", "Days": 1}}}
    client().put_object_lock_configuration(Bucket="locked", ObjectLockConfiguration=lock)
    for name, states in (("off", []), ("enabled", ["Enabled"]), ("suspended", ["Enabled", "Suspended"])):
        os.environ["CARECORD_S3"] = f"s3://{name}/hospital-a"
        client().create_bucket(Bucket=name)
        for state in states:
            versioning(state)
        subprocess.run(command, check=True)


def run(minio: str, command: list[str]) -> None:
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{free.getsockname()[1]}"
    os.environ.update(
        AWS_ENDPOINT=f"http://{address}",
        AWS_ALLOW_HTTP="true",
        AWS_REGION="us-east-1",
        AWS_ACCESS_KEY_ID=USER,
        AWS_SECRET_ACCESS_KEY=PASSWORD,
        MINIO_ROOT_USER=USER,
        MINIO_ROOT_PASSWORD=PASSWORD,
        MINIO_BROWSER="off",
        MINIO_UPDATE="off",
        CARECORD_S3_CONTROL=f"{sys.executable}:{os.path.abspath(__file__)}",
    )
    with tempfile.TemporaryDirectory() as data:
        start = [minio, "server", "--quiet", "--certs-dir", f"{data}/certs", "--address", address, f"{data}/buckets"]
        with subprocess.Popen(start) as server:
            try:
                in_each_bucket(command)
            finally:
                server.kill()


if sys.argv[1] == "run":
    run(sys.argv[2], sys.argv[3:])
elif sys.argv[1] == "versioning":
    versioning(sys.argv[2])
else:
    keys()
