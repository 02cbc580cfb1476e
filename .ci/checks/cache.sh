# shellcheck shell=bash
# Sets $cache to the directory for what takes long to make, and is the same for every clone.
cache=${XDG_CACHE_HOME:-$HOME/.cache}/meshkit-registry-ci
mkdir -p "$cache"
