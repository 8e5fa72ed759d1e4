"""driver.py SUITE [TEST...]: runs each test in a process of its own, or lists the tests. results.ts reads the marks."""
import importlib
import os
import re
import signal
import subprocess
import sys
import tempfile
import unittest

LIMIT_SECONDS = 90
SKIPPED = 77
suite, *chosen = sys.argv[1:]
is_python = suite.startswith('test_')
go_program = f'/tests/bin/{suite}.test'


def mark(*words):
    # A test may have left a line unfinished.
    os.write(1, f"\n@@ {' '.join(words)}\n".encode())


def flatten(tests):
    for test in tests:
        yield from flatten(test) if isinstance(test, unittest.TestSuite) else [test]


def load_python_tests():
    from test import support
    # As by default in CPython's own runner: no tests that need the internet, much time or large files.
    support.use_resources = []
    support.verbose = 0
    module = importlib.import_module(f'test.{suite}')
    tests = flatten(unittest.defaultTestLoader.loadTestsFromModule(module))
    return {test.id().removeprefix(f'test.{suite}.'): test for test in tests}


def run_python_test(name):
    os.chdir(tempfile.mkdtemp())
    result = unittest.TestResult()
    unittest.TestSuite([python_tests[name]]).run(result)
    for _, trace in result.errors + result.failures:
        print(trace)
    for test, reason in result.skipped:
        print(f'--- SKIP: {test}: {reason}')
    sys.stdout.flush()
    if not result.wasSuccessful():
        return 1
    is_skipped = result.testsRun == 0 or any(test is python_tests[name] for test, _ in result.skipped)
    return SKIPPED if is_skipped else 0


def list_go_tests():
    return subprocess.check_output([go_program, '-test.list', '^Test'], text=True).split()


def run_go_test(name):
    os.chdir(f'/tests/src/{suite}')
    for ignored_by_python in signal.SIGPIPE, signal.SIGXFSZ:
        signal.signal(ignored_by_python, signal.SIG_DFL)
    os.execv(go_program, [go_program, '-test.short', '-test.v', '-test.run', f'^{re.escape(name)}$'])


def outcome_of(child):
    signal.signal(signal.SIGALRM, lambda *_: os.kill(child, signal.SIGKILL))
    signal.alarm(LIMIT_SECONDS)
    status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    is_late = signal.alarm(0) == 0
    signal.signal(signal.SIGALRM, signal.SIG_DFL)
    return 'hung' if is_late and status != 0 else {0: 'passed', SKIPPED: 'skipped'}.get(status, 'failed')


os.dup2(1, 2)
python_tests = load_python_tests() if is_python else {}
if not chosen:
    for name in python_tests if is_python else list_go_tests():
        mark('test', name)
for name in chosen:
    mark('start', name)
    child = os.fork()
    if child == 0:
        try:
            os._exit(run_python_test(name) if is_python else run_go_test(name))
        except BaseException:
            sys.excepthook(*sys.exc_info())
            os._exit(1)
    mark('end', outcome_of(child))
