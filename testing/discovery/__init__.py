"""Service discovery clients, against Verdigris and Consul. See README.md."""
