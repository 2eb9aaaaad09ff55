package dev.verdigris.cli.support;

import dev.verdigris.cli.output.Terminal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// The options that apply to every subcommand. The root command implements this interface.
public interface GlobalOptions {
  /// The configuration of a gateway process, relative to the directory of its regional node's.
  String GATEWAY_CONFIG = "gateway/config.toml";

  /// Returns the global options of the command line that `spec` belongs to.
  static GlobalOptions of(CommandSpec spec) {
    return (GlobalOptions) spec.root().userObject();
  }

  /// Returns the node that the options and the environment select.
  Target target();

  /// Returns the host's regional node if [#target] is its gateway process, and otherwise null.
  @Nullable Target regionalTarget();

  /// Returns whether the output must have the format that scripts written for Corrosion expect.
  boolean isCorrosionCompat();

  /// Returns whether a person reads standard output, so that it needs no format for programs.
  default boolean isForPerson() {
    return Terminal.isStandardOutput() && !isCorrosionCompat();
  }

  /// Returns the program name that informational lines show.
  default String programName() {
    return isCorrosionCompat() ? "corrosion" : "verdigris";
  }
}
