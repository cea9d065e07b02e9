"""Runs many copies of a Python program in one process, because that is much faster than to start a process for each.

Reads the number of a copy and a line for it, and prints its answer. Each copy is a thread with an input and an output of its own. It has answered
when it waits for its next line. A star in place of the number stands for a new copy that reads several lines at once, with tabs between them. Then
the answer is the SHA-256 of all that it prints.
"""
import hashlib
import io
import queue
import sys
import threading

with open(sys.argv[1], "rb") as file:
    program = compile(file.read(), "program", "exec")
stdin, stdout = sys.stdin, sys.stdout
own = threading.local()


def run(source, output):
    own.stdin, own.stdout = io.TextIOWrapper(source, encoding="utf-8"), output
    try:
        exec(program, {"__name__": "__main__"})
    except BaseException as error:  # also if it exits
        print(repr(error), file=sys.stderr)


class Copy(io.RawIOBase):
    def __init__(self):
        self.lines = queue.SimpleQueue()
        self.answers = queue.SimpleQueue()
        self.output = io.StringIO()
        self.unread = b""  # the rest of a line that is longer than what Python reads at once
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()
        self.answers.get()  # it waits for its first line

    def readable(self):
        return True

    def readinto(self, place):
        if self.unread == b"":
            self.answers.put(self.output.getvalue().rstrip("\n"))
            self.output.seek(0)
            self.output.truncate()
            self.unread = self.lines.get()
        part, self.unread = self.unread[: len(place)], self.unread[len(place) :]
        place[: len(part)] = part
        return len(part)

    def run(self):
        run(io.BufferedReader(self), self.output)
        self.answers.put("ended")

    def ask(self, line):
        self.lines.put(line.encode())
        answer = self.answers.get()
        if answer == "ended":
            self.thread.join()
        return answer or "ended"


class Own:
    """Stands for the input or output of the current copy."""

    def __init__(self, name):
        self.name = name

    def __getattr__(self, attribute):
        return getattr(getattr(own, self.name), attribute)

    def __iter__(self):
        return iter(getattr(own, self.name))


sys.stdin, sys.stdout = Own("stdin"), Own("stdout")
copies = {}
for text in stdin:
    number, line = text.split(" ", 1)
    if number == "*":
        output = io.StringIO()
        run(io.BytesIO(line.replace("\t", "\n").encode()), output)
        print(hashlib.sha256(output.getvalue().encode()).hexdigest(), file=stdout, flush=True)
        continue
    if line == "\n":  # this copy has ended
        copy = copies.pop(number, None)
        if copy is not None and copy.thread.is_alive():
            copy.ask("")
        print(file=stdout, flush=True)
        continue
    if number not in copies:
        copies[number] = Copy()
    print(copies[number].ask(line), file=stdout, flush=True)
