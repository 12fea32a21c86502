"""Work that another process can import."""

import os
import time


def count(report):
    for share in (0.5, 1):
        report(share)
    return os.getpid()


def wait_for_ever(_report):
    time.sleep(3600)


def crash(_report):
    os._exit(1)


def fail(_report):
    print("secret")
    raise KeyError("secret")
