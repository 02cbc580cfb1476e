"""Chooses the tests and checks that concern a set of changed files."""

import os
import re
from dataclasses import dataclass, field
from fnmatch import fnmatchcase

from project import text_of

with open(os.path.join(os.path.dirname(__file__), "..", "stored-data.txt")) as listing:
    STORED_DATA = listing.read().split()

# The scripts that .ci/run has besides Maven's tests. Each has its command, and the files that concern it. A * also matches a /.
CHECKS = {
    "lint": (".ci/checks/lint", [".github/*"]),
    "changed": (".ci/checks/changed", [".ci/changed*"]),
    "deploy": (".ci/checks/deploy", ["deploy/chaos/*", "deploy/kubernetes/*", "deploy/systemd/*", ".ci/release/kubernetes-manifests"]),
    "alerts": (".ci/checks/alerts check", ["deploy/observability/*", "docs/operations/troubleshooting.md"]),
    "smoke": (".ci/checks/smoke", ["samples/lakehouse-mesh.yaml", "cli/src/main/java/io/omnirelay/cli/Main.java", "cli/src/main/*/quorum/*"]),
    "tour": (".ci/checks/tour", ["README.md", "docs/guides/tour.md", "samples/Worker.java", "samples/*.yaml", ".ci/checks/outside.sh"]),
    "config-guide": (".ci/checks/config-guide", ["docs/guides/managing-configuration.md", ".ci/checks/outside.sh"]),
    "packages": (
        "PACKAGES_FORMATS=tar PACKAGES_AOT=false .ci/checks/packages build archive",
        ["deploy/packages/*", "deploy/chaos/*.yaml", ".ci/checks/packages.d/*"],
    ),
    "upgrade": (".ci/checks/upgrade", STORED_DATA),
}
CHECKS_WITHOUT_BUILD = {"lint", "changed", "deploy", "alerts"}

# Tests that concern files without naming them.
TESTS_OF_FILES = {
    "*.md": ["DocsTest", "VersionTest"],
    "CHANGELOG.md": ["ReleasedSurfaceTest"],
    "docs/*": ["DocsTest", "ObservabilityTest"],
    "deploy/*": ["VersionTest"],
    "deploy/observability/*": ["ObservabilityTest"],
    "samples/*": ["VersionTest"],
    "*/src/main/*": ["ArchitectureTest", "WordingTest", "ReleasedSurfaceTest", "EndToEndIT"],
    "server/src/main/*/console/*": ["ConsoleIT", "ConsoleStatesIT"],
    "server/src/main/*/signin.js": ["SignInIT"],
    "server/src/main/*/jwt/*": ["SignInIT"],
    "cli/src/test/npm/*": ["SignInIT", "ConsoleIT"],
    **{pattern: ["ReleasedDataIT", "ReleasedCrashIT", "ReleasedBackupIT"] for pattern in STORED_DATA},
    "cli/src/test/resources/released/*": ["ReleasedSamplesIT"],
}

# Any step may depend on these.
SHARED_FILES = [
    ".mvn/*", ".ci/run", ".ci/checks/java-home.sh", ".ci/checks/test-reports", "omnirelay", "api/src/testing/*", "cli/src/main/dist/*",
    "*/aot-readiness.txt",
]

# Apart from the rules above, these concern only the nightly suite, a release, or nothing that runs.
OTHER_KNOWN_FILES = [
    "*.md", "docs/*", "deploy/*", "samples/*", ".ci/*", ".github/*", ".editorconfig", ".gitignore",
    "client-sdk/*application*/*", "cli/src/test/released/*",
]

# Nearly all tests of the server and the command line pass through these two modules, and together take as long as `mvn verify`.
NARROWED_MODULES = ["client-sdk", "cli"]

# Their tests need what an annotation processor writes, which a partial build does not run.
MODULES_WITH_GENERATED_FILES = ["bench", "client-sdk/spring-boot-starter"]

# For a change in a narrowed module. A process test takes about a minute, and dozens of tests type a command such as `mesh peers`.
PROCESS_TESTS_MAX = 1
COMMAND_TESTS_MAX = 8

# The users of a class that has more than this many say nothing about which tests concern one of its parts.
USERS_MAX = 25


@dataclass
class Plan:
    """What to run. Tests and checks map to the reason for which they were chosen."""

    everything_because: str = ""
    tests: dict = field(default_factory=dict)
    checks: dict = field(default_factory=dict)
    # The changed classes, and those that use them. They are compiled and analyzed again.
    classes: set = field(default_factory=set)
    modules: set = field(default_factory=set)
    needs_full_build: bool = False
    # Those of these tests that are not chosen were left out only to save time.
    related_tests: set = field(default_factory=set)
    # What concerns the change but does not run, each with the reason.
    omissions: list = field(default_factory=list)

    def add(self, tests, reason):
        for test in tests:
            self.tests.setdefault(test, reason)


def matches(path, patterns):
    return any(fnmatchcase(path, pattern) for pattern in patterns)


def choose(project, paths, diff_of=lambda path: ""):
    """Returns the plan for the changed files. diff_of returns the changed lines of a file."""
    plan = Plan()
    for path in sorted(paths):
        module = project.module_of(path)
        if matches(path, SHARED_FILES) or path in ["pom.xml", f"{module}/pom.xml"]:
            return Plan(everything_because=f"any step may depend on {path}")
        if matches(path, OTHER_KNOWN_FILES) and not path.startswith((f"{module}/src/main/", f"{module}/src/test/java/")):
            plan.add(readers_of(project, path), "they read a changed file")
        elif module and path.startswith(f"{module}/src/"):
            choose_for_source(project, plan, module, path, diff_of)
        else:
            return Plan(everything_because=f"no rule says what depends on {path}. If it is not part of the change, move it away")
        if not os.path.exists(path):
            plan.add(project.tests_named("DocsTest"), "a page may link to a file that is gone")
            plan.checks.setdefault("changed", path)
        for pattern, names in TESTS_OF_FILES.items():
            if fnmatchcase(path, pattern):
                plan.add(project.tests_named(*names), f"they check the files that match {pattern}")
        for name, (_, patterns) in CHECKS.items():
            if matches(path, [f".ci/checks/{name}", *patterns]):
                plan.checks.setdefault(name, path)
        if re.search(r"(?m)^#!.*[/ ](ba)?sh$|^# shellcheck shell=", text_of(path)) and not path.endswith((".java", ".md")):
            plan.checks.setdefault("lint", path)
    # This test compares the commands with what an annotation processor wrote, which a partial build does not update.
    if not plan.needs_full_build and any(path.startswith("cli/src/main/java/") for path in paths):
        for test in project.tests_named("NativeMetadataTest"):
            if plan.tests.pop(test, None):
                plan.omissions.append(f"{test.simple_name}, because it needs a full build")
    return plan


def choose_for_source(project, plan, module, path, diff_of):
    plan.modules.add(module)
    java = project.class_at(path)
    if java:
        plan.classes |= {java} | project.users_of(java)
    # Generated code, and the defaults of a package such as @NullMarked, concern classes that do not name the file.
    plan.needs_full_build |= path.endswith((".proto", "-info.java")) or module in MODULES_WITH_GENERATED_FILES

    if java and java.is_nightly:
        plan.omissions.append(f"{java.simple_name}, because it is a nightly test. Run it with -Dit.test, as in docs/internals/testing.md")
    if java and java.scope == "test":
        plan.add(tests_that_use(project, {java}, follow_all=True), "they changed, or use a test class that did")
        return
    if path.startswith(f"{module}/src/test/"):
        plan.add(tests_of(project, {module}), f"a resource of the tests of {module} changed")
        return

    related = related_classes(project, java) if java else set()
    users, typing = tests_that_use(project, related), tests_of_commands(project, related)
    specific = users | typing
    if module in NARROWED_MODULES and specific:
        ranked = by_relevance(java, diff_of(path), specific)
        specific = {test for test in users if test.is_unit_test}
        specific.update([test for test in ranked if test in typing and test.is_unit_test][:COMMAND_TESTS_MAX])
        specific.update([test for test in ranked if test.is_process_test][:PROCESS_TESTS_MAX])
        plan.related_tests.update(ranked)
        plan.add(specific, "they use a changed class or command, or a class that uses it")
        if module == "cli":
            plan.add(project.tests_named("CommandTreeTest", "DocsTest", "OptionNamesTest", "VerbCoverageTest"), "they check every command")
            return
        modules = {module}
    else:
        modules = project.with_dependants(module)
    unit_tests = tests_of(project, modules)
    plan.add((test for test in unit_tests if test.module == module), f"{module} changed")
    plan.add(unit_tests, f"they depend on {module}")
    plan.add((test for test in project.tests if test.module == module), f"{module} changed")
    plan.add(specific, "they use a changed class or command, or a class that uses it")


def words_of(code):
    return {word.lower() for word in re.findall(r"[A-Z]?[a-z]{3,}", code)} - {"cli", "client", "command", "mesh", "test"}


def by_relevance(java, diff, tests):
    """Sorts tests: first those whose name has a word of the changed lines, and then by how much they mention the class."""
    changed, named = words_of(diff), words_of(java.package.rpartition("/")[2] + java.simple_name)

    def rank(test):
        mentions = sum(test.text.lower().count(word) for word in named)
        return not words_of(test.simple_name) & changed, -mentions / len(test.text), test

    return sorted(tests, key=rank)


def tests_of(project, modules):
    """Returns the tests that `mvn verify` runs in these modules."""
    return {test for test in project.tests if test.module in modules and (test.is_unit_test or '@Tag("core")' in test.text)}


def readers_of(project, path):
    """Returns the tests that name a file, directly or in a helper."""
    file = path.rpartition("/")[2]
    # A name without an extension, such as nightly, is also an ordinary word.
    is_unique = "." in file and sum(other.endswith(f"/{file}") for other in project.files) <= 1
    name = re.compile(f'["/]{re.escape(path)}"' + (f'|"{re.escape(file)}"\\)' if is_unique else ""))
    return tests_that_use(project, {java for java in project.classes if java.scope == "test" and name.search(java.text)})


def is_common(project, java):
    return len(project.users_of(java)) > USERS_MAX


def command_name(java):
    match = re.search(r'^@Command\(\s*name = "([\w-]+)"', java.text, re.MULTILINE)
    return match and match[1]


def related_classes(project, java):
    """Returns the class and its nearest users that tests can be found for, or nothing if most code uses the class."""
    if is_common(project, java):
        return set()
    related, newest = {java}, {java}
    while newest:
        # A command's user is only its parent command. A class that has tests of its own ends the search, unless it is the changed one.
        open_ends = {each for each in newest if not command_name(each) and (each == java or not tests_that_use(project, {each}))}
        users = {user for each in open_ends for user in project.users_of(each) if user.scope == "main"}
        newest = {user for user in users - related if not is_common(project, user)}
        related |= newest
    return related


def tests_that_use(project, classes, follow_all=False):
    """Returns the tests among the classes, and those that use them, directly or through helpers that are not common."""
    found, newest = set(classes), set(classes)
    while newest:
        newest = {user for each in newest for user in project.users_of(each) if user.scope == "test"} - found
        found |= newest
        newest = {each for each in newest if follow_all or not is_common(project, each)}
    names = tuple(java.simple_name + suffix for java in classes for suffix in ["Test", "Properties", "IT"])
    return {test for test in project.tests if test in found or test.simple_name in names}


def tests_of_commands(project, classes):
    """Returns the tests of the command line that type one of these commands. They do not name its class."""
    names = {command_name(java) for java in classes if java.module.startswith("cli")} - {None}
    if not names:
        return set()
    word = "|".join(sorted(names))
    typed = re.compile(f'"(?:[a-z-]+ )*(?:{word})[" ]')
    return tests_that_use(
        project, {java for java in project.classes if java.module == "cli" and java.scope == "test" and typed.search(java.text)}
    )
