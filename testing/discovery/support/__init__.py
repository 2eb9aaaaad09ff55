"""Installs the clients, and starts servers and clients on loopback."""
