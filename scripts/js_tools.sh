#!/bin/sh
# Installs the tools of `make lint-js` into .cache/, from their lock file.
set -eu
cd "$(dirname "$0")/.."

source=scripts/js_tools
target=.cache/js-tools

cmp -s "$source/package-lock.json" "$target/installed" && exit 0
if ! command -v npm >/dev/null 2>&1; then
    echo "Checking scripts and styles needs Node 26 or later, with npm." >&2
    exit 1
fi
mkdir -p "$target"
rm -f "$target/installed"
cp "$source/package.json" "$source/package-lock.json" "$target"
(cd "$target" && npm ci --include=dev --ignore-scripts --no-audit --no-fund --loglevel=error >/dev/null)
cp "$source/package-lock.json" "$target/installed"
