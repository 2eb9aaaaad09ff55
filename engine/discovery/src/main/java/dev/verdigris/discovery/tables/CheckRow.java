package dev.verdigris.discovery.tables;

import dev.verdigris.discovery.model.Check;

/// A row of `discovery_checks`.
///
/// @param definition the JSON from which the owner restores the check after losing its disk; empty
///     if the definition is not replicated
public record CheckRow(Check check, Origin origin, String definition) {}
