"""Post as mail programs and servers write it: answers, bounces and calendar items."""

from email import message_from_bytes, policy

from tests.support.emails import build_eml


def with_headers(content, **headers):
    return "".join(f"{name.replace('_', '-')}: {value}\n" for name, value in headers.items()).encode() + content


def build_answer(sent, text, **values):
    """Answer a row of the outbox, as its recipient."""
    content = build_eml(text, **{"subject": f"Sv: {sent.heading}", "sender": sent.recipient} | values)
    return with_headers(content, In_Reply_To=sent.message_id)


def build_bounce(message_id, address, *, action="failed", returned="text/rfc822-headers", minute=5):
    return (
        "From: MAILER-DAEMON@post.example\nTo: kansliet@forbund.example\nSubject: Retur\nAuto-Submitted: auto-replied\n"
        f"Date: Wed, 15 Feb 2017 12:{minute:02}:00 +0100\n"
        "Content-Type: multipart/report; report-type=delivery-status; boundary=b\n\n"
        "--b\n\nMeddelandet kunde inte levereras.\n"
        "--b\nContent-Type: message/delivery-status\n\nReporting-MTA: dns; post.example\n\n"
        f"Final-Recipient: rfc822;\n {address}\nAction: {action}\nStatus: 5.1.1\n"
        f"--b\nContent-Type: {returned}\n\nMessage-ID:\n {message_id}\nSubject: Kallelse\n\n--b--\n"
    ).encode()


def build_calendar_mail(method, *lines, **values):
    event = [
        "BEGIN:VCALENDAR",
        "VERSION:2.0",
        f"METHOD:{method}",
        "BEGIN:VEVENT",
        *lines,
        "END:VEVENT",
        "END:VCALENDAR",
    ]
    message = message_from_bytes(build_eml("", **values), policy=policy.default)
    message.add_alternative("\n".join(event), subtype="calendar", params={"method": method})
    return message.as_bytes()


def with_picture(content, filename, picture):
    message = message_from_bytes(content, policy=policy.default)
    message.add_related(picture, "image", "png", cid=f"<{filename}>", filename=filename, disposition="inline")
    return message.as_bytes()
