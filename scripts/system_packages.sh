#!/bin/sh
# Installs the programs that the tests need, as root on Debian or Ubuntu; otherwise lists what is missing.
set -eu
# Last, since they need npm.
trap 'sh "$(dirname "$0")/oidc_provider.sh"; sh "$(dirname "$0")/js_tools.sh" || true' EXIT

sh "$(dirname "$0")/seaweedfs.sh"

missing=""
packages=""
need() { # need PROGRAM PACKAGE WHAT-IS-SKIPPED
    if ! command -v "$1" >/dev/null 2>&1 && ! ls /usr/lib/postgresql/*/bin/"$1" >/dev/null 2>&1; then
        packages="$packages $2"
        missing="$missing
    $2: $3"
    fi
}
need chromium "chromium chromium-l10n" "the browser tests are skipped"
need soffice libreoffice-writer-nogui "the tests that open documents in LibreOffice are skipped"
for part in calc impress; do # each has its list of file types in the program's folder
    program=$(readlink -f "$(command -v soffice || echo /nowhere)")
    if [ ! -e "$(dirname "$program")/../share/registry/$part.xcd" ]; then
        packages="$packages libreoffice-$part-nogui"
        missing="$missing
    libreoffice-$part-nogui: annexes from Excel or PowerPoint become no PDF, and their tests are skipped"
    fi
done
need pdftoppm poppler-utils "the tests that look at a document's pages are skipped"
need pdfsig poppler-utils "the tests that check a seal with another program fail"
need initdb postgresql "the integration tests on PostgreSQL are skipped"
need bwrap bubblewrap "the tests of the fleet's sandbox are skipped"
need nginx nginx-light "the tests of the proxy in docs/operations/install/nginx.conf are skipped"
need npm npm "make lint-js fails, and the tests of OpenID Connect and of the scripts' functions are skipped"
if ! tesseract --list-langs 2>/dev/null | grep -qx swe; then
    packages="$packages tesseract-ocr tesseract-ocr-swe"
    missing="$missing
    tesseract-ocr, tesseract-ocr-swe: scans cannot be searched, and their test does not run"
fi
if ! fc-match Arial 2>/dev/null | grep -qi liberation; then
    packages="$packages fontconfig fonts-liberation"
    missing="$missing
    fonts-liberation: documents have other pages than in Word, and the tests that count them fail"
fi
if [ -z "$(fc-list :charset=2610 2>/dev/null)" ]; then
    packages="$packages fonts-dejavu-core"
    missing="$missing
    fonts-dejavu-core: the PDFs of forms lack their check boxes"
fi

light=chromium-headless-shell # in Debian, not in Ubuntu: the same browser with half the work
if command -v "$light" >/dev/null 2>&1; then light=""; fi

[ -n "$packages" ] || apt-cache show "$light" >/dev/null 2>&1 || exit 0
if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null 2>&1; then
    export DEBIAN_FRONTEND=noninteractive
    if apt-get update -qq; then
        apt-cache show "$light" >/dev/null 2>&1 || light=""
        echo "Installing what the tests drive:$packages $light"
        # shellcheck disable=SC2086
        apt-get install -y -qq --no-install-recommends $packages $light >/dev/null && exit 0
    fi
fi
[ -n "$missing" ] || exit 0
echo "These programs are missing, and could not be installed here:$missing"
