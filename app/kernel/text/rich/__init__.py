"""Running text with formatting, as the editor writes it and the database stores it (ADR 56)."""
