"""Infrastructure that every area uses: database, HTTP, mail, jobs, text and operations."""
