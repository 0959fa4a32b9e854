"""The accounting firm's books, imported from SIE files and mapped to report lines."""
