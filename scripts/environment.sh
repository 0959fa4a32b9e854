#!/bin/sh
# Creates .venv from the locked requirements: environment.sh base|dev. Does nothing if up to date.
set -eu
cd "$(dirname "$0")/.."
kind="$1"
stamp=".venv/.installed-$kind"
lock="requirements/$kind.txt"
editor="requirements/editor.txt"
unfinished=".venv/.unfinished" # an interrupted installation may have left half a package

is_new_enough() {
    "$1" -c 'import sys; sys.exit(sys.version_info < (3, 15))' 2>/dev/null
}

if [ -x .venv/bin/klubba ] && cat "$lock" "$editor" | cmp -s - "$stamp"; then
    exit 0
fi

echo "Setting up .venv. That is only needed the first time."
python=""
for name in "${PYTHON:-python3}" python3.15; do
    if is_new_enough "$name"; then
        python="$name"
        break
    fi
done
if [ -z "$python" ]; then
    echo "Klubba needs Python 3.15 or newer, and none was found." >&2
    echo "Install it, or name it: make run PYTHON=/path/to/python3.15" >&2
    exit 1
fi

if [ -e "$unfinished" ] || ! is_new_enough .venv/bin/python; then
    if ! "$python" -c 'import ensurepip' 2>/dev/null; then
        if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null 2>&1; then
            DEBIAN_FRONTEND=noninteractive apt-get install -y -qq python3-venv >/dev/null
        else
            echo "Python cannot make virtual environments here. On Debian and Ubuntu:" >&2
            echo "    sudo apt-get install python3-venv" >&2
            exit 1
        fi
    fi
    rm -rf .venv
    mkdir .venv
    touch "$unfinished"
    "$python" -m venv --without-pip .venv
fi

# Prints the path of the pip that comes with Python. It can run from there, which saves the seconds of installing it.
find_pip_wheel() {
    .venv/bin/python - <<'END'
import ensurepip, glob, sysconfig
for folder in (sysconfig.get_config_var("WHEEL_PKG_DIR"), ensurepip.__path__[0] + "/_bundled"):
    if folder and (wheels := glob.glob(folder + "/pip-*.whl")):
        print(max(wheels))
        break
END
}

# The lock files list every dependency, so nothing is resolved again.
locked="--quiet --no-deps --require-hashes"

install_with_uv() {
    pip_wheel="$(find_pip_wheel)"
    uv="$(command -v uv || echo .venv/bin/uv)"
    if [ ! -x "$uv" ]; then
        .venv/bin/python "$pip_wheel/pip" install $locked --disable-pip-version-check --only-binary :all: \
            -r requirements/installer.txt || return 1
    fi
    "$uv" pip install $locked --python .venv/bin/python -r "$lock" -r "$editor" || return 1
    [ -x .venv/bin/pip ] || "$uv" pip install --quiet --python .venv/bin/python "$pip_wheel"
}

install_with_pip() {
    [ -x .venv/bin/pip ] || .venv/bin/python -m ensurepip --default-pip >/dev/null
    .venv/bin/python -m pip install $locked --disable-pip-version-check --no-compile -r "$lock" -r "$editor"
}

echo "Installing what $lock names into .venv"
# Another core compiles Klubba meanwhile. Libraries are compiled at import, since most of their modules are never used.
.venv/bin/python -m compileall -q app >/dev/null 2>&1 &
if ! install_with_uv 2>.venv/uv.log; then # uv does not read pip's settings, such as a mirror
    echo "That failed with uv (see .venv/uv.log). Trying pip, which is slower."
    install_with_pip
fi
# `klubba` runs this checkout, wherever it is called from.
cat >.venv/bin/klubba <<'END'
#!/bin/sh
here="$(cd "$(dirname "$0")" && pwd)"
PYTHONPATH="${here%/.venv/bin}${PYTHONPATH:+:$PYTHONPATH}" exec "$here/python" -P -m app.command "$@"
END
chmod +x .venv/bin/klubba
rm -f "$unfinished"
cat "$lock" "$editor" >"$stamp"
# The dev requirements include the base requirements.
if [ "$kind" = dev ]; then
    cat requirements/base.txt "$editor" >.venv/.installed-base
fi
