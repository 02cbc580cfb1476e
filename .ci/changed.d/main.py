"""Checks what differs from a commit, including uncommitted and untracked files.

It runs the linters on the changed code, and the tests and checks that concern it (docs/internals/testing.md). If it cannot tell
what a file concerns, it runs .ci/run. The exit code is 0 if all that it chose has passed, 1 if not, and 2 for wrong arguments.
"""

import argparse
import os
import re
import subprocess
import sys
import textwrap
import time
from collections import Counter, defaultdict

from project import Project, git
from selection import CHECKS, CHECKS_WITHOUT_BUILD, choose

SKIPPED = 77
NAMES_MAX = 30


def changed_paths(commit):
    return sorted({*git("diff", "--name-only", "--no-renames", commit, "--"), *git("ls-files", "--others", "--exclude-standard")})


def diff_of(commit, path):
    """Returns the changed lines of a file, with a few lines around them."""
    diff = subprocess.run(["git", "diff", commit, "--", path], stdout=subprocess.PIPE, text=True, errors="replace").stdout
    return diff.partition("@@")[2]


def say(line):
    print(textwrap.fill(line, 140, initial_indent="  ", subsequent_indent="      ", break_on_hyphens=False, break_long_words=False))


def list_tests(tests):
    if len(tests) <= NAMES_MAX:
        return ", ".join(sorted(test.simple_name for test in tests))
    return ", ".join(f"{count} in {module}" for module, count in sorted(Counter(test.module for test in tests).items()))


def describe(project, plan):
    print("Chosen:")
    if plan.classes or plan.needs_full_build:
        extent = "as in `mvn verify`" if plan.needs_full_build else f"on the changed classes and their users ({len(plan.classes)})"
        say(f"The compiler and the linters, {extent}")
    by_reason = defaultdict(list)
    for test, reason in plan.tests.items():
        by_reason[reason].append(test)
    for reason, tests in by_reason.items():
        say(f"Tests, because {reason}: {list_tests(tests)}")
    for name, path in plan.checks.items():
        say(f".ci/checks/{name}, because of {path}")
    if not (plan.modules or plan.tests or plan.checks):
        say("Nothing, because no step of .ci/run reads these files")

    print("Left out:")
    for omission in plan.omissions:
        say(omission)
    related = plan.related_tests - plan.tests.keys()
    if related:
        say(f"To save time, although they use the changed code too: {', '.join(sorted(test.simple_name for test in related))}")
    rest = project.tests - plan.tests.keys() - related
    for kind, tests in [("Tests", [t for t in rest if t.is_unit_test]), ("Process tests", [t for t in rest if t.is_process_test])]:
        if tests:
            say(f"{kind}: {list_tests(tests)}")
    say(f"Checks: {', '.join(name for name in CHECKS if name not in plan.checks) or 'none'}")
    say("The nightly suite, which alone runs the samples, most package formats and the other scripts of .ci/checks")


def needs_distribution(plan):
    return any(name not in CHECKS_WITHOUT_BUILD for name in plan.checks)


def maven_command(plan):
    modules = plan.modules | {java.module for java in [*plan.classes, *plan.tests]} | ({"jepsen/tools"} if needs_distribution(plan) else set())
    if not modules:
        return None
    units = [test.name for test in sorted(plan.tests) if test.is_unit_test]
    processes = [test.name for test in sorted(plan.tests) if test.is_process_test]
    command = ["mvn", "-B", "-ntp", "verify", "-pl", ",".join(sorted(modules)), "-am", "-Dit.tier=!nightly"]
    command += ["-Dsurefire.failIfNoSpecifiedTests=false", "-Dfailsafe.failIfNoSpecifiedTests=false"]
    command += [f"-Dtest={','.join(units) or 'None'}", f"-Dit.test={','.join(processes) or 'None'}"]
    if not plan.modules:
        command.append("-Dquick")
    if not plan.needs_full_build:
        files = "|".join(".*/" + re.escape(java.name) + r"\.java" for java in sorted(plan.classes))
        command += ["-Ppartial-build", f"-DspotlessFiles={files or 'none'}"]
    return command


def is_built():
    """A partial build runs no annotation processor, so it needs an earlier build of the modules that have one."""
    generated = ["cli/target/classes/META-INF/native-image/picocli-generated", "bench/target/classes/META-INF/BenchmarkList"]
    return all(map(os.path.exists, generated))


def remove_class_files(classes):
    for java in classes:
        directory = java.output / java.package
        for file in [directory / f"{java.simple_name}.class", *directory.glob(f"{java.simple_name}$*.class")]:
            file.unlink(missing_ok=True)


def run_maven(command):
    """Prints Maven's test results and problems, and returns true if it passed. As in .ci/run, a warning of the compiler fails it."""
    has_warned = False
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace") as maven:
        for line in maven.stdout:
            has_warned |= re.match(r"\[WARNING] .*\.java:", line) is not None
            if not line.startswith("[INFO]") or " -- in " in line:
                print(line, end="", flush=True)
    return maven.returncode == 0 and not has_warned


def run(plan):
    """Returns the result, which begins with FAILED or passed."""
    maven = maven_command(plan)
    if maven:
        if not plan.needs_full_build and not is_built():
            print("\n=== a first build of the checkout, without tests", flush=True)
            if subprocess.call(["mvn", "-B", "-ntp", "-q", "-Dquick", "-DskipTests", "-pl", "jepsen/tools", "-am", "package"]):
                return "FAILED: the build"
        print("\n=== Maven", flush=True)
        began = str(int(time.time()))
        remove_class_files(plan.classes)
        try:
            has_passed = run_maven(maven)
        finally:
            # The next ordinary build then compiles these modules as a whole.
            if not plan.needs_full_build:
                remove_class_files(plan.classes)
        if not has_passed:
            return "FAILED: Maven; the reason is above"
        for report in ["skipped", "count"]:
            subprocess.call([".ci/checks/test-reports", report, began])
    result = "passed"
    for name in plan.checks:
        print(f"\n=== {name}", flush=True)
        status = subprocess.call(CHECKS[name][0], shell=True)
        if status == SKIPPED:
            result += f", but .ci/checks/{name} was SKIPPED"
        elif status:
            return f"FAILED: .ci/checks/{name}"
    return result


def main():
    parser = argparse.ArgumentParser(prog=".ci/changed", description=__doc__)
    parser.add_argument("commit", nargs="?", default="HEAD", help="the commit to compare with (default: HEAD)")
    parser.add_argument("-n", "--dry-run", action="store_true", help="only say what would run")
    arguments = parser.parse_args()
    verify = ["git", "rev-parse", "--verify", "--quiet", "--end-of-options", f"{arguments.commit}^{{commit}}"]
    commit = subprocess.run(verify, stdout=subprocess.PIPE, text=True).stdout.strip()
    if not commit:
        parser.error(f"'{arguments.commit}' is not a commit. Name one such as HEAD~2 or origin/main.")

    began = time.monotonic()
    paths = changed_paths(commit)
    if not paths:
        print(f"Nothing differs from {arguments.commit}, so nothing was checked. To check commits, name the one before them, such as HEAD~1.")
        return 0
    print(f"Files that differ from {arguments.commit}: {len(paths)}")
    for path in paths[:NAMES_MAX]:
        say(path)
    if len(paths) > NAMES_MAX:
        say("…")

    project = Project()
    try:
        plan = choose(project, paths, lambda path: diff_of(commit, path))
    except LookupError as error:
        sys.exit(f".ci/changed: {error}")
    if plan.everything_because:
        print(f"Chosen: all of .ci/run, because {plan.everything_because}.", flush=True)
        if not arguments.dry_run:
            os.execvp("bash", ["bash", ".ci/run"])
        return 0
    describe(project, plan)
    if arguments.dry_run:
        return 0
    result = run(plan)
    print(f"\n=== {result} ({time.monotonic() - began:.0f} s)")
    return 1 if result.startswith("FAILED") else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
