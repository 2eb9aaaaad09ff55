package dev.verdigris.crr.tables;

/// A transaction, as clocks refer to it.
///
/// @param site the [ordinal][Sites] of its actor
public record SiteVersion(long site, long version) {}
