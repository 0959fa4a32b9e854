#!/bin/sh
# The development server: Flask reloads the code, templates, styles and scripts when they change. The worker does not.
set -eu
cd "$(dirname "$0")/.."
export PORT="${PORT:-8000}"

.venv/bin/klubba prepare
.venv/bin/klubba worker &
worker=$!
# The address of a style or script holds a hash that is computed once, so a change to one needs a restart too.
assets=$(find static -name '*.css' -o -name '*.js' | paste -sd:)
.venv/bin/flask --app wsgi run --debug --port "$PORT" --extra-files "$assets" &
web=$!
trap 'kill "$worker" "$web" 2>/dev/null; wait' EXIT
trap 'exit 0' INT TERM
wait "$web"
