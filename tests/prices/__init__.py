"""The comparison of cost estimates with Infracost."""
