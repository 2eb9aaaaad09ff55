package dev.verdigris.bench.harness;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// A self-contained benchmark that sets up its own cluster or database.
public interface Scenario {
  /// Returns the name used on the command line and in the report.
  String name();

  /// Returns a one-sentence description.
  String description();

  /// Sets up the system under test, measures it and shuts it down.
  ///
  /// @param progress receives progress messages
  List<Measurement> run(Consumer<String> progress) throws IOException, InterruptedException;
}
