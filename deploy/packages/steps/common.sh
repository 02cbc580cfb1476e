# shellcheck shell=bash disable=SC2034
# What the steps of ../build share, with a directory $work for each. To be sourced, in the checkout's root.

# Nothing specific to the build machine goes into a package.
export LC_ALL=C.UTF-8 TZ=UTC
umask 022

steps=deploy/packages/steps
work=$(mktemp -d)
trap 'wait; rm -rf "$work"' EXIT

fail() {
    printf 'packages: %s\n' "$1" >&2
    exit 1
}

# Gives the files below $1 plain modes and the same modification time. An AOT cache is valid only while the jars' times are
# unchanged.
settle() {
    chmod -R u=rwX,go=rX "$1"
    find "$1" -exec touch --no-dereference --date="@$SOURCE_DATE_EPOCH" {} +
}

# A tar on standard output that depends only on names, modes and contents.
archive() {
    tar --create --format=gnu --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" "$@"
}

# Runs a class of this module.
run_class() {
    "$JAVA_HOME/bin/java" -XX:+UseSerialGC --sun-misc-unsafe-memory-access=allow -cp "$PACKAGES_CLASS_PATH" "io.meshkit.packages.$1" "${@:2}"
}
