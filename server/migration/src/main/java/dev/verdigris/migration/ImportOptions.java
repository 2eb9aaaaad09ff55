package dev.verdigris.migration;

import java.util.List;

/// The operator's choices for an import.
///
/// @param overwrites whether Consul wins conflicts
/// @param writesBack whether to copy the keys that only Verdigris has changed to Consul
/// @param excluded prefixes of keys to leave out, besides those of earlier imports
public record ImportOptions(
    boolean isDryRun, boolean overwrites, boolean writesBack, List<String> excluded) {}
