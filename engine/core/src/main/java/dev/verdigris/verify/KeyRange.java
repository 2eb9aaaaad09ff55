package dev.verdigris.verify;

import dev.verdigris.model.PackedKey;
import org.jspecify.annotations.Nullable;

/// A range of normalized primary keys, in SQLite's order with the BINARY collation.
///
/// @param after the exclusive lower bound, or null for the start of the table
/// @param until the inclusive upper bound, or null for the end of the table
public record KeyRange(@Nullable PackedKey after, @Nullable PackedKey until) {}
