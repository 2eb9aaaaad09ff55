"""Installs and drives the programs that only this suite needs, including Consul."""
