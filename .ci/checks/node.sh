# shellcheck shell=bash
# Fails unless Node.js 26 or newer is on the PATH. Debian's package is too old, so nothing installs it.
if ! command -v npm >/dev/null || ! node -e 'process.exit(+(parseInt(process.versions.node) < 26))' 2>/dev/null; then
    echo "$0 needs Node.js 26 with npm, and found $(node --version 2>/dev/null || echo none). Install it from https://nodejs.org." >&2
    exit 1
fi
