package dev.verdigris.live;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A stream and what it follows.
///
/// @param id names the live query for as long as it exists, also across restarts; that of a table
///     while somebody follows it
/// @param hash of the query's text, 16 hexadecimal digits; null for a table
public record Subscription(UUID id, @Nullable String hash, EventStream events) {}
