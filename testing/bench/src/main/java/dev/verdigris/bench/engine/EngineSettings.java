package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Scale;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Selects the engine benchmarks, their size and the number of rounds.
///
/// @param benchmarks benchmark names or prefixes followed by `*`; empty for all
/// @param rounds the number of measured rounds, at least 1
/// @param directory where to create the databases, or null for the system's temporary directory
public record EngineSettings(
    List<String> benchmarks, int rounds, Scale scale, @Nullable Path directory) {
  public EngineSettings {
    benchmarks = List.copyOf(benchmarks);
    if (rounds < 1) {
      throw new IllegalArgumentException("rounds must be at least 1, but is " + rounds);
    }

    for (String wanted : benchmarks) {
      if (EngineBench.names().stream().noneMatch(name -> matches(wanted, name))) {
        throw new IllegalArgumentException("unknown benchmark " + wanted);
      }
    }
  }

  boolean isSelected(String name) {
    return benchmarks.isEmpty() || benchmarks.stream().anyMatch(wanted -> matches(wanted, name));
  }

  private static boolean matches(String wanted, String name) {
    return wanted.endsWith("*")
        ? name.startsWith(wanted.substring(0, wanted.length() - 1))
        : name.equals(wanted);
  }
}
