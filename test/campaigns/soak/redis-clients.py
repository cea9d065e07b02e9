"""Increments keys and takes locks through a gateway with redis-py, in several threads. Prints what became of each increment.

Arguments: the port, the number of increments, and the number of threads.
"""
import os
import sys
import threading
import time
import uuid

import redis
from redis.backoff import ExponentialBackoff
from redis.retry import Retry

port, count, threads = map(int, sys.argv[1:])
client = redis.Redis(
    port=port,
    socket_timeout=5,
    retry=Retry(ExponentialBackoff(cap=0.5, base=0.01), 3),
    retry_on_error=[redis.ConnectionError, redis.TimeoutError],
    decode_responses=True,
)


def sure(act):
    """Returns the answer, or None if the command might or might not take effect."""
    while True:
        try:
            return act() or 0
        except redis.ResponseError as error:
            if str(error).startswith("UNCERTAIN"):
                return None
            if not str(error).startswith("UNAVAILABLE"):
                raise
            time.sleep(0.05)
        except (redis.ConnectionError, redis.TimeoutError):
            return None


def repeat(act):
    """For commands that can be repeated without harm."""
    while (answer := sure(act)) is None:
        pass
    return answer


def count_under_lock():
    token = uuid.uuid4().hex
    lock = client.lock("soak:lock", timeout=600)
    is_mine = lambda: repeat(lambda: client.get("soak:lock")) == token
    while not is_mine():
        if not sure(lambda: lock.acquire(blocking=False, token=token)):
            time.sleep(0.02)
    before = int(repeat(lambda: client.get("soak:sum")))
    repeat(lambda: client.set("soak:sum", before + 1))
    while is_mine():
        lock.local.token = token
        try:
            sure(lock.release)
        except redis.exceptions.LockNotOwnedError:
            pass  # An earlier attempt has released it.


def say(line):
    """Unlike `print`, never mixes the lines of two threads."""
    os.write(1, f"{line}\n".encode())


def work(first):
    for i in range(first, count, threads):
        answer = sure(lambda: client.incr(f"soak:py:{i}"))
        say(f"{'uncertain' if answer is None else 'answered'} soak:py:{i}")
        if i % 50 == 0:
            count_under_lock()
            say("locked")


workers = [threading.Thread(target=work, args=(first,)) for first in range(threads)]
for worker in workers:
    worker.start()
for worker in workers:
    worker.join()
