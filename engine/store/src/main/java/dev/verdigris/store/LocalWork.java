package dev.verdigris.store;

import org.jspecify.annotations.Nullable;

/// The body of a client transaction.
///
/// @param <T> the result
/// @param <X> the checked exception that it may throw; like any other exception, it rolls back the
///     transaction
@FunctionalInterface
public interface LocalWork<T extends @Nullable Object, X extends Exception> {
  T run(LocalSession session) throws X;
}
