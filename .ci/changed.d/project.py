"""The modules and Java classes of the checkout, and which of them use which."""

import os
import re
import subprocess
from collections import defaultdict
from dataclasses import dataclass
from functools import cache, cached_property
from pathlib import Path
from xml.etree import ElementTree

SOURCE = re.compile(r"(.+)/src/(main|test)/java/(.+)\.java")


def git(*arguments):
    """Returns the paths that a git command prints with the option -z."""
    output = subprocess.run(["git", arguments[0], "-z", *arguments[1:]], check=True, stdout=subprocess.PIPE).stdout
    return [os.fsdecode(path) for path in output.split(b"\0") if path]


@cache
def text_of(path):
    """Returns the text of a file, which is empty if the file was deleted."""
    return Path(path).read_text(encoding="utf-8", errors="replace") if os.path.isfile(path) else ""


@dataclass(frozen=True, order=True)
class JavaClass:
    """A top-level class. Its scope is main or test, and its name has the form io/meshkit/client/Watch."""

    module: str
    scope: str
    name: str

    @property
    def path(self):
        return f"{self.module}/src/{self.scope}/java/{self.name}.java"

    @property
    def simple_name(self):
        return self.name.rpartition("/")[2]

    @property
    def package(self):
        return self.name.rpartition("/")[0]

    @property
    def text(self):
        return text_of(self.path)

    @property
    def output(self):
        return Path(self.module, "target", "classes" if self.scope == "main" else "test-classes")

    @property
    def is_unit_test(self):
        return self.scope == "test" and self.name.endswith(("Test", "Properties", "Contract"))

    @property
    def is_process_test(self):
        return self.scope == "test" and self.name.endswith("IT")

    @property
    def is_test(self):
        return self.is_unit_test or self.is_process_test

    @property
    def is_nightly(self):
        return re.search(r'^@Tag\("nightly"\)', self.text, re.MULTILINE) is not None

    def class_files(self):
        directory = self.output / self.package
        return [directory / file for file in _class_files_in(directory).get(self.simple_name, [])]


@cache
def _class_files_in(directory):
    files = defaultdict(list)
    for file in os.listdir(directory) if directory.is_dir() else []:
        if file.endswith(".class"):
            files[re.split(r"[$.]", file)[0]].append(file)
    return files


class Project:
    """The checkout in the current directory."""

    def __init__(self):
        self.files = [path for path in git("ls-files", "--cached", "--others", "--exclude-standard") if os.path.isfile(path)]
        self.modules = [module.text for module in ElementTree.parse("pom.xml").findall("{*}modules/{*}module")]
        self.classes = {java for java in map(self.class_at, self.files) if java}
        self.tests = {java for java in self.classes if java.is_test and not java.is_nightly}

    def class_at(self, path):
        match = SOURCE.fullmatch(path)
        return JavaClass(*match.groups()) if match and match[1] in self.modules else None

    def module_of(self, path):
        return max((module for module in self.modules if path.startswith(module + "/")), key=len, default=None)

    def tests_named(self, *names):
        found = {test for test in self.tests if test.simple_name in names}
        missing = set(names) - {test.simple_name for test in found}
        if missing:
            raise LookupError(f"the rules name the test {', '.join(sorted(missing))}, which is gone. Update .ci/changed.d/selection.py.")
        return found

    @cached_property
    def _direct_dependants(self):
        poms = {module: ElementTree.parse(f"{module}/pom.xml") for module in self.modules}
        modules = {pom.findtext("{*}artifactId"): module for module, pom in poms.items()}
        dependants = defaultdict(set)
        for module, pom in poms.items():
            for owner in [pom, *pom.findall("{*}profiles/{*}profile")]:
                for artifact in owner.findall("{*}dependencies/{*}dependency/{*}artifactId"):
                    dependants[modules.get(artifact.text)].add(module)
        return dependants

    @cache
    def with_dependants(self, module):
        return {module}.union(*map(self.with_dependants, self._direct_dependants[module]))

    @cached_property
    def _references(self):
        """Maps the name of a class to the classes that refer to it."""
        references = defaultdict(set)
        for java in self.classes:
            names = {name.replace(".", "/") for name in re.findall(r"\bio(?:\.[a-z]\w*)+\.[A-Z]\w*", java.text)}
            code = re.sub(r"(?m)^\s*(/\*|\*|//).*", "", java.text)
            names.update(f"{java.package}/{word}" for word in set(re.findall(r"\b[A-Z]\w*", code)))
            # A call such as client.config().get() uses a class that only the compiled code names.
            for file in java.class_files():
                names.update(map(bytes.decode, re.findall(rb"io/(?:meshkit|omnirelay)/[a-z0-9/]+/[A-Z]\w*", file.read_bytes())))
            for name in names - {java.name}:
                references[name].add(java)
        return references

    def users_of(self, java):
        return {user for user in self._references[java.name] if user.module in self.with_dependants(java.module)}
