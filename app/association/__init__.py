"""The association itself: its people, logins, bodies and case register."""
