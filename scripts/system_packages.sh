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
need WebKitWebDriver webkit2gtk-driver "the test in Safari's engine is skipped"
need Xvfb xvfb "the test in Safari's engine is skipped"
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
imap_server=""
if [ ! -e /usr/lib/dovecot/imap ]; then
    imap_server=dovecot-imapd
    missing="$missing
    dovecot-imapd: the tests of the mailbox are skipped"
fi

# The tests start a Dovecot of their own. The package's must not run, now or at the next boot.
install_imap_server() (
    policy=/usr/sbin/policy-rc.d
    if [ ! -e "$policy" ]; then
        trap 'rm -f "$policy"' EXIT
        trap 'exit 1' HUP INT TERM
        printf '#!/bin/sh\nexit 101\n' >"$policy"
        chmod +x "$policy"
    fi
    [ -e /usr/sbin/dovecot ] && was_there=yes || was_there=""
    apt-get install -y -qq --no-install-recommends dovecot-imapd >/dev/null || exit 1
    if [ -z "$was_there" ]; then
        update-rc.d dovecot disable >/dev/null 2>&1 || true
        systemctl disable --now dovecot >/dev/null 2>&1 || true
        rm -f /etc/systemd/system/multi-user.target.wants/dovecot.service
    fi
)

light=chromium-headless-shell # in Debian, not in Ubuntu: the same browser with half the work
if command -v "$light" >/dev/null 2>&1; then light=""; fi

[ -n "$packages$imap_server" ] || apt-cache show "$light" >/dev/null 2>&1 || exit 0
if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null 2>&1; then
    export DEBIAN_FRONTEND=noninteractive
    if apt-get update -qq; then
        apt-cache show "$light" >/dev/null 2>&1 || light=""
        echo "Installing what the tests drive:$packages $light $imap_server"
        # shellcheck disable=SC2086
        apt-get install -y -qq --no-install-recommends $packages $light >/dev/null &&
            { [ -z "$imap_server" ] || install_imap_server; } && exit 0
    fi
fi
[ -n "$missing" ] || exit 0
echo "These programs are missing, and could not be installed here:$missing"
