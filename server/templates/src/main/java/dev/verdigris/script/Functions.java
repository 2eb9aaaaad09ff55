package dev.verdigris.script;

import org.jspecify.annotations.Nullable;

/// Host functions that a script can call in addition to its own.
@FunctionalInterface
public interface Functions {
  /// @return the result, or null if no function matches the name and arguments
  @Nullable Value call(Invocation call);
}
