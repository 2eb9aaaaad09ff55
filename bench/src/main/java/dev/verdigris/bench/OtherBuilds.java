package dev.verdigris.bench;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that add other builds of Verdigris, and Corrosion, to a benchmark.
final class OtherBuilds {
  @Option(
      names = "--build",
      paramLabel = "NAME=LAUNCHER",
      description = "Also measure the bin/verdigris of another distribution.")
  Map<String, Path> launchers = new LinkedHashMap<>();

  @Option(
      names = "--corrosion",
      paramLabel = "FILE",
      description = "Also measure this executable of Corrosion.")
  @Nullable Path corrosion;
}
