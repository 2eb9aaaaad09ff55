"""The hosts, clients and databases of the suite."""
