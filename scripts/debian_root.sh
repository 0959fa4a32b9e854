#!/bin/sh
# A clean Debian server under systemd-nspawn, for trying docs/operations/install.md. Run as root.
#
#   debian_root.sh boot             discard the last server and boot a clean one, with this checkout in /root/klubba
#   debian_root.sh enter [COMMAND]  open a shell in it, or run a command
#   debian_root.sh pid              print the process id of its systemd
#   debian_root.sh reboot | stop
#
# The server has no network but its own loopback. Packages are downloaded beforehand with this machine's settings for
# apt and pip, and its python3.15 is that of .venv. docs/development/test-harnesses.md lists its host names and its
# mail account.
set -eu
cd "$(dirname "$0")/.."
suite="${SUITE:-trixie}"
cache="${DEBIAN_ROOT_DIR:-$HOME/.cache/klubba-debian}/$suite"
clean="$cache/clean"
name="klubba-$suite-${SERVER:-1}"
server="$cache/$name"
packages="$cache/packages"
backup_disk="/dev/shm/$name" # another device than the server's
old_release=8681fc555        # 1.1.0

in_clean() { chroot "$clean" env -i PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive http_proxy="$proxy" "$@"; }

download_debian() {
    mirror="${MIRROR:-$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)}"
    proxy="${http_proxy:-}"
    eval "$(apt-config shell proxy Acquire::http::Proxy)"
    if [ ! -d "$clean" ]; then
        rm -rf "$clean.unfinished"
        http_proxy="$proxy" debootstrap --include=dbus,ca-certificates "$suite" "$clean.unfinished" "$mirror"
        mv "$clean.unfinished" "$clean"
    fi
    documented="$(awk '/^apt install/ { on = 1 } on { print; on = /\\$/ }' docs/operations/install.md |
        sed 's/^apt install//; s/\\$//')"
    in_clean apt-get clean
    in_clean apt-get update -qq
    in_clean apt-get install -qq --download-only --no-install-recommends $documented \
        python3-click python3-venv fontconfig pebble opensmtpd curl git
    in_clean sh -c 'cd /var/cache/apt/archives && apt-ftparchive packages . >Packages'
    mv "$clean/var/cache/apt/archives" "$packages/debian"
    rm -r "$clean/var/lib/apt/lists"
}

list_build_tools() { sed -n 's/^requires = //p' | tr -d '[]",'; }

download_wheels() {
    download=".venv/bin/python -m pip download --quiet --only-binary :all: --dest $packages/wheels"
    for lock in base build editor; do
        $download --no-deps -r "requirements/$lock.txt"
    done
    $download $(list_build_tools <pyproject.toml)

    # The old release runs on Debian's own Python.
    debian_python="$(ls "$packages/debian" | sed -n 's/^python\(3\.[0-9]*\)-venv_.*/\1/p')"
    git show "$old_release:requirements/base.txt" >"$cache/old-requirements.txt"
    $download --python-version "$debian_python" --no-deps -r "$cache/old-requirements.txt"
    $download --python-version "$debian_python" $(git show "$old_release:pyproject.toml" | list_build_tools)
    cat requirements/*.txt >"$cache/requirements.txt"
}

find_pid() {
    supervisor="$(cat "$server.pid" 2>/dev/null)" &&
        grep -qsF -- "$server" "/proc/$supervisor/cmdline" &&
        pgrep --parent "$supervisor" --exact systemd
}

enter() {
    pid="$(find_pid)" || { echo "The server is not running. See $server.log." >&2; return 1; }
    nice -n "${NICENESS:-10}" nsenter --all --target "$pid" env -i --chdir /root HOME=/root TERM="${TERM:-dumb}" \
        LANG=C.UTF-8 PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin "$@"
}

start() {
    export SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 # Debian 13 needs cgroup v2, also where the host has both versions
    # The host need not run systemd, so nspawn is given a control group instead of asking for one.
    group="$(findmnt --types cgroup2 --first-only --noheadings --output TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)/$name"
    mkdir -p "$group"
    python="$(.venv/bin/python -c 'import sys; print(sys.base_prefix)')"
    setsid sh -c 'echo $$ >"$0/cgroup.procs" && exec "$@"' "$group" \
        nice -n "${NICENESS:-10}" systemd-nspawn --boot --directory "$server" --machine "$name" \
        --private-network --register no --keep-unit --link-journal no --resolv-conf off --console read-only \
        --bind-ro "$packages:/srv/packages" --bind-ro "$python:/srv/python" --bind "$backup_disk:/mnt/copies" \
        </dev/null >"$server.log" 2>&1 &
    echo $! >"$server.pid"
    until enter systemctl is-system-running --wait 2>/dev/null | grep -qE 'running|degraded'; do
        kill -0 $! 2>/dev/null || { cat "$server.log" >&2; exit 1; }
        sleep 1
    done
}

stop() {
    find_pid >/dev/null || return 0
    kill "$supervisor" # nspawn shuts the server down in order
    while grep -qsF -- "$server" "/proc/$supervisor/cmdline"; do sleep 1; done
}

boot() {
    stop
    mkdir -p "$packages"
    [ -d "$packages/debian" ] || download_debian
    cat requirements/*.txt | cmp -s - "$cache/requirements.txt" || download_wheels
    rm -rf --one-file-system "$server" "$backup_disk"
    cp -a "$clean" "$server"
    mkdir "$backup_disk" "$server/root/klubba" "$server/root/klubba-1.1.0"
    git ls-files -z --cached --others --exclude-standard -- ':!tests' |
        tar -c --null --ignore-failed-read -T - | tar -x -C "$server/root/klubba"
    git archive "$old_release" -- ':!tests' | tar -x -C "$server/root/klubba-1.1.0"
    start
    enter sh -c "$(cat scripts/debian_services.sh)"
}

case "${1:-}" in
boot) boot ;;
enter) shift; [ $# -gt 0 ] || set -- bash; enter "$@" ;;
pid) find_pid ;;
reboot) stop; start ;;
stop) stop; rm -rf "$backup_disk" ;;
*) sed -n '2,7s/^# \?//p' scripts/debian_root.sh >&2; exit 2 ;;
esac
