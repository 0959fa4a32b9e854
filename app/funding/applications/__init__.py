"""What all parts of an application share: the record, its states, the form and who may do what."""
