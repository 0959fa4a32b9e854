"""What a person is told who has to decide what may go out. Pure."""

SENTENCES = {
    "release.holds_number": "Skriv inget personnummer här. Texten visas i loggen.",
}
