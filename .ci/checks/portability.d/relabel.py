"""Marks the Java 25 classes in the given jars as Java 24 classes, including those in the testkit's embedded server."""

import io
import re
import sys
import zipfile
from pathlib import Path

JAVA_24, JAVA_25 = b"\0\x44", b"\0\x45"
NESTED = re.compile(r"(.*/)?(server\.zip|(meshkit|omnirelay)-.*\.jar)")


def relabel(archive):
    result = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(archive)) as source, zipfile.ZipFile(result, "w") as target:
        for name in source.namelist():
            content = source.read(name)
            if name.endswith(".class") and content[6:8] == JAVA_25:
                content = content[:6] + JAVA_24 + content[8:]
            target.writestr(name, relabel(content) if NESTED.fullmatch(name) else content)
    return result.getvalue()


for jar in map(Path, sys.argv[1:]):
    jar.write_bytes(relabel(jar.read_bytes()))
