package dev.verdigris.discovery.tables;

import dev.verdigris.discovery.model.Check;

/// A row of `discovery_checks`.
///
/// @param definition the JSON from which peers run the check, and from which the owner restores it after
///     losing its disk; empty if the definition is not replicated
public record CheckRow(Check check, Origin origin, String definition) {}
