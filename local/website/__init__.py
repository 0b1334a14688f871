"""The manual as a site. `make docs` builds it from the pages of the repository, with the standard library and mdBook."""
