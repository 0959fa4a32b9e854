# Runs inside the server of debian_root.sh, and stands in for the outside world: package mirrors, DNS, a mail relay
# with STARTTLS and a password, and pebble as the certificate authority.
set -eu
[ -f /srv/packages/debian/Packages ] || { echo "Only debian_root.sh runs this." >&2; exit 1; }

hostname server.test
echo server.test >/etc/hostname
echo "127.0.0.1 localhost server.test klubba.forbundet.test post.forbundet.test acme.test" >/etc/hosts
: >/etc/resolv.conf
echo "deb [trusted=yes] file:/srv/packages/debian ./" >/etc/apt/sources.list
echo 'APT::Install-Recommends "false"; Acquire::Languages "none";' >/etc/apt/apt.conf.d/offline
echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/unsafe-io
printf '[global]\nno-index = true\nfind-links = /srv/packages/wheels\n' >/etc/pip.conf
apt-get update -qq
DEBIAN_FRONTEND=noninteractive apt-get install -qq pebble opensmtpd curl >/dev/null

# One certificate for the relay and for pebble. It also serves as one that IT has supplied for Klubba.
mkdir /srv/tls
openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=forbundet.test \
    -addext 'subjectAltName=DNS:klubba.forbundet.test,DNS:post.forbundet.test,DNS:acme.test' \
    -keyout /srv/tls/key.pem -out /srv/tls/certificate.pem 2>/dev/null
cp /srv/tls/certificate.pem /usr/local/share/ca-certificates/forbundet.crt
update-ca-certificates >/dev/null

# A Python that was built on the server would trust Debian's authorities. This one may look for them elsewhere.
ln -s /srv/python/bin/python3.15 /usr/local/bin/
authorities="$(python3.15 -c 'import ssl; print(ssl.get_default_verify_paths().openssl_cafile)')"
mkdir -p "$(dirname "$authorities")"
ln -sf /etc/ssl/certs/ca-certificates.crt "$authorities"

useradd --create-home --home-dir /srv/mail recipient
echo "klubba $(openssl passwd -6 hemligt)" >/etc/smtpd-logins
cat >/etc/smtpd.conf <<'END'
pki "post" cert "/srv/tls/certificate.pem"
pki "post" key "/srv/tls/key.pem"
table logins file:/etc/smtpd-logins
table everybody { "@" = "recipient" }
listen on 127.0.0.1 port 587 tls-require pki "post" auth <logins>
action "keep" maildir "/srv/mail" virtual <everybody>
match from auth for any action "keep"
END
systemctl restart opensmtpd

cat >/etc/pebble.json <<'END'
{"pebble": {"listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000",
  "certificate": "/srv/tls/certificate.pem", "privateKey": "/srv/tls/key.pem", "httpPort": 80, "tlsPort": 443}}
END
# pebble forgets its root and its accounts when it stops, so it is not started again after a reboot.
systemd-run --quiet --unit pebble -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 -E PEBBLE_AUTHZREUSE=0 \
    pebble -config /etc/pebble.json
curl --silent --fail --retry 60 --retry-delay 2 --retry-connrefused https://acme.test:15000/roots/0 \
    --output /usr/local/share/ca-certificates/pebble.crt
update-ca-certificates >/dev/null
mkdir -p /root/.config/letsencrypt
echo "server = https://acme.test:14000/dir" >/root/.config/letsencrypt/cli.ini
