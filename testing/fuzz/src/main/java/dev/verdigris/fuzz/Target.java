package dev.verdigris.fuzz;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A parser, with the rules that it must follow for every input.
interface Target extends AutoCloseable {
  List<String> NAMES = List.of("hcl", "filter", "wire", "sql", "rhai", "json");

  static Target named(String name) {
    return switch (name) {
      case "hcl" -> new HclTarget();
      case "filter" -> new FilterTarget();
      case "wire" -> new WireTarget();
      case "sql" -> new SqlTarget();
      case "rhai" -> new RhaiTarget();
      case "json" -> new JsonTarget();
      default ->
          throw new IllegalArgumentException("unknown target " + name + "; use one of " + NAMES);
    };
  }

  /// Returns the inputs that fuzzing starts from. They need not be valid.
  List<byte[]> examples(Path repository) throws IOException;

  /// Runs the parser. Catches only the exception with which it is documented to reject input, so
  /// whatever this method throws is a finding.
  ///
  /// @return whether the parser accepted the input
  boolean check(byte[] input);

  @Override
  default void close() {}
}
