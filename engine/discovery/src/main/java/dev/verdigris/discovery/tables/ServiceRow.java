package dev.verdigris.discovery.tables;

import dev.verdigris.discovery.model.Service;

/// A row of `discovery_services`.
public record ServiceRow(Service service, Origin origin) {}
