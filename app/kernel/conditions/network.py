"""Why another machine could not be asked, in Swedish."""

import socket
import ssl
from dataclasses import dataclass

_EXPIRED, _OTHER_NAME = 10, {62, 64}  # OpenSSL's X509_V_ERR_…: another name, another IP address
_REASONS: tuple[tuple[type[OSError], str, str], ...] = (
    (ssl.SSLError, "{} talar inte TLS på den porten.", "Rätta porten eller säkerheten."),
    (socket.gaierror, "Namnet {} går inte att slå upp.", "Rätta namnet eller DNS."),
    (ConnectionRefusedError, "Ingen svarar på den porten hos {}.", "Se efter att den är igång."),
    (TimeoutError, "{} svarade inte i tid.", "Se efter brandväggen och nätet."),
)


@dataclass(frozen=True, slots=True)
class Trouble:
    """What was in the way; ``certain`` when everybody meets it, not only this machine."""

    sentence: str
    advice: str
    certain: bool = False


def trouble(error: OSError, *, host: str) -> Trouble:
    """Explain an error of the network, of the name or of the certificate."""
    # urllib wraps the reason.
    reason = error.args[0] if error.args and isinstance(error.args[0], OSError) else error
    if isinstance(reason, ssl.SSLCertVerificationError):
        return _certificate(reason, host)
    for kind, sentence, advice in _REASONS:
        if isinstance(reason, kind):
            return Trouble(sentence.format(host), advice)
    return Trouble(f"{host} gick inte att fråga ({reason}).", "Se efter nätet.")


def _certificate(error: ssl.SSLCertVerificationError, host: str) -> Trouble:
    if error.verify_code == _EXPIRED:
        return Trouble(f"Certifikatet för {host} har gått ut.", "Förnya det.", certain=True)
    if error.verify_code in _OTHER_NAME:
        advice = "Rätta adressen, eller skaffa ett certifikat för den."
        return Trouble(f"Certifikatet gäller inte för {host}.", advice, certain=True)
    sentence = f"Den här datorn litar inte på certifikatet för {host} ({error.verify_message})."
    return Trouble(sentence, "Rätta certifikatet eller kedjan av utfärdare.")
