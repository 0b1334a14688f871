"""Writes the files that follow from the code and the templates: make generate."""
