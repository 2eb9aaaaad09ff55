package dev.verdigris.script;

import org.jspecify.annotations.Nullable;

/// Functions that a script can call besides its own.
@FunctionalInterface
public interface Functions {
  /// @return null if there is no such function for such arguments
  @Nullable Value call(Invocation call);
}
