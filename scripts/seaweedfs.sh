#!/bin/sh
# Installs SeaweedFS, the S3 server of the tests, from conda-forge: Debian has no such package.
set -eu
folder="${XDG_CACHE_HOME:-$HOME/.cache}/klubba-seaweedfs" # tests/support/s3.py looks here

if command -v weed >/dev/null 2>&1 || [ -x "$folder/bin/weed" ]; then
    exit 0
fi
if command -v micromamba >/dev/null 2>&1; then
    echo "Installing SeaweedFS into $folder"
    micromamba create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge \
        seaweedfs=4.18 >/dev/null && exit 0
fi
echo "SeaweedFS (weed) could not be installed with micromamba: the tests on S3 are skipped."
