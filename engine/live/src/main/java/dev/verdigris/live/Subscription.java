package dev.verdigris.live;

import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An event stream and the identity of its source.
///
/// @param id identifies a live query for as long as it exists, including across restarts. The ID of
///     a table stream lasts only while the table has subscribers
/// @param hash the hash of the query's text, as 16 hexadecimal digits; null for a table
/// @param columns returns the `columns` line of the query, which is known before its first row or change; empty for a table
public record Subscription(
    UUID id, @Nullable String hash, EventStream events, Supplier<byte[]> columns) {}
