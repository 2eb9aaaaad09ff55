package dev.verdigris.fuzz;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The methods that Jazzer calls.
public final class Fuzzer {
  private static @Nullable Runner runner;

  private Fuzzer() {}

  /// @param arguments the name of the target
  public static void fuzzerInitialize(String[] arguments) {
    runner = new Runner(Target.named(arguments[0]));
  }

  public static void fuzzerTestOneInput(byte[] input) {
    Objects.requireNonNull(runner).run(input);
  }

  public static void fuzzerTearDown() {
    Objects.requireNonNull(runner).close();
  }
}
