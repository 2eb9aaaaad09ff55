package dev.verdigris.discovery.loader;

/// Identifies an instance in the catalog.
record InstanceKey(String node, String id) {}
