"""`plangate-install --new-root`: the workspace of a root module that exists only in a pull request."""
