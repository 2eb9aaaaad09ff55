"""Generates requests and definitions, and compares what Verdigris and Consul do with them."""
