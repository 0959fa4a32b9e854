#!/bin/sh
# Creates .venv from the locked requirements: environment.sh base|dev. Does nothing if up to date.
set -eu
cd "$(dirname "$0")/.."
kind="$1"
stamp=".venv/.installed-$kind"
lock="requirements/$kind.txt"
editor="requirements/editor.txt"

if [ -x .venv/bin/klubba ] && cat "$lock" "$editor" | cmp -s - "$stamp"; then
    exit 0
fi

echo "Setting up .venv. That takes a minute or so, and only the first time."
python=""
for name in "${PYTHON:-python3}" python3.14 python3.13 python3.12 python3.11; do
    if command -v "$name" >/dev/null 2>&1 &&
        "$name" -c 'import sys; sys.exit(sys.version_info < (3, 11))' 2>/dev/null; then
        python="$name"
        break
    fi
done
# A Python built without optimisations, as pyenv does by default, runs the tests much more slowly.
# Unless PYTHON names another, use the system's instead if it is suitable.
if [ "$kind $python" = "dev python3" ] &&
    python3 -c 'import sys, sysconfig; sys.exit("--enable-optimizations" in sysconfig.get_config_var("CONFIG_ARGS"))' &&
    /usr/bin/python3 -c 'import ensurepip, sys; sys.exit(sys.version_info < (3, 11))' 2>/dev/null; then
    python=/usr/bin/python3
fi
if [ -z "$python" ]; then
    echo "Klubba needs Python 3.11 or newer, and none was found." >&2
    echo "Install it, or name it: make run PYTHON=/path/to/python3.12" >&2
    exit 1
fi

if [ ! -x .venv/bin/python ] || ! .venv/bin/python -c '' 2>/dev/null; then
    rm -rf .venv
    if ! "$python" -m venv .venv 2>/dev/null; then
        rm -rf .venv
        if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null 2>&1; then
            DEBIAN_FRONTEND=noninteractive apt-get install -y -qq python3-venv >/dev/null
            "$python" -m venv .venv
        else
            echo "Python cannot make virtual environments here. On Debian and Ubuntu:" >&2
            echo "    sudo apt-get install python3-venv" >&2
            exit 1
        fi
    fi
fi

# The lock file lists every dependency, so nothing is resolved again.
echo "Installing what $lock names into .venv"
if ! { command -v uv >/dev/null 2>&1 &&
    uv pip install --quiet --python .venv/bin/python --no-deps --require-hashes -r "$lock" -r "$editor" 2>/dev/null; }; then
    compile=--compile
    [ "$kind" = dev ] && compile=--no-compile # most of the tools' modules are never imported
    .venv/bin/python -m pip install --quiet --disable-pip-version-check "$compile" \
        --no-deps --require-hashes -r "$lock" -r "$editor"
fi
# `klubba` runs this checkout, wherever it is called from.
cat >.venv/bin/klubba <<'END'
#!/bin/sh
here="$(cd "$(dirname "$0")" && pwd)"
PYTHONPATH="${here%/.venv/bin}${PYTHONPATH:+:$PYTHONPATH}" exec "$here/python" -P -m app.command "$@"
END
chmod +x .venv/bin/klubba
cat "$lock" "$editor" >"$stamp"
# The dev requirements include the base requirements.
if [ "$kind" = dev ]; then
    cat requirements/base.txt "$editor" >.venv/.installed-base
fi
