package dev.verdigris.store;

import org.jspecify.annotations.Nullable;

/// The result of a committed local transaction.
///
/// @param value what the work returned
/// @param commit the new version, or null if no replicated row was touched
public record LocalResult<T extends @Nullable Object>(T value, @Nullable Commit commit) {}
