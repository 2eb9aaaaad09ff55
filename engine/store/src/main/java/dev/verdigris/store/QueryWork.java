package dev.verdigris.store;

import org.jspecify.annotations.Nullable;

/// The body of a client query. It runs on a reader connection, in one read transaction.
///
/// @param <T> the result
/// @param <X> the checked exception that it may throw
@FunctionalInterface
public interface QueryWork<T extends @Nullable Object, X extends Exception> {
  T run(QuerySession session) throws X;
}
