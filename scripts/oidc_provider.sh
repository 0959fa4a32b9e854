#!/bin/sh
# Installs the tests' identity provider into .cache/, from its lock file.
set -eu
cd "$(dirname "$0")/.."

source=tests/support/oidc_provider
target=.cache/oidc-provider

cmp -s "$source/package-lock.json" "$target/installed" && exit 0
mkdir -p "$target"
rm -f "$target/installed"
cp "$source/package.json" "$source/package-lock.json" "$target"
if (cd "$target" && npm ci --ignore-scripts --no-audit --no-fund --loglevel=error >/dev/null); then
    cp "$source/package-lock.json" "$target/installed"
else
    echo "npm could not install oidc-provider: the tests of OpenID Connect are skipped"
fi
