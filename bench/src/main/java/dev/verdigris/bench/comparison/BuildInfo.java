package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.ProductSandbox;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// How the report labels Verdigris or a build added with `--build`.
///
/// @param version the version of the measured executable
/// @param description the write guarantee, which is known only for Verdigris
record BuildInfo(String version, String description) {
  private static final String VERDIGRIS_DESCRIPTION =
      "acknowledges a write once the node has committed; peers replicate it asynchronously."
          + " SQLite's synchronous = NORMAL does not wait for fsync. Nodes communicate over TLS";
  private static final String UNKNOWN_GUARANTEE =
      ", started with the same configuration as this build; its write guarantee is not known to the"
          + " benchmark";
  private static final BuildInfo UNIDENTIFIED =
      new BuildInfo(
          "(unknown version)", "an executable that reports no version" + UNKNOWN_GUARANTEE);

  /// Matches a line such as `corrosion 1.0.0` or `verdigris (not packaged)`. Warnings from a
  /// launcher may precede it.
  private static final Pattern VERSION_LINE =
      Pattern.compile("(?m)^([\\w.-]+) v?(\\d\\S*|\\(not packaged\\))");

  /// Describes the build that this benchmark belongs to.
  static BuildInfo current() {
    String version = BuildInfo.class.getPackage().getImplementationVersion();
    return new BuildInfo(version == null ? "from sources" : version, VERDIGRIS_DESCRIPTION);
  }

  /// Describes another build from the output of its `--version`. A build that does not report a
  /// version can still be measured, so it is labeled as unknown.
  static BuildInfo query(ProductSandbox sandbox, String launcher) throws InterruptedException {
    String output;
    try {
      output = sandbox.run(new ProcessBuilder(launcher, "--version"));
    } catch (IOException failure) {
      sandbox.reportProgress("cannot determine the version: " + failure.getMessage());
      return UNIDENTIFIED;
    }
    Matcher line = VERSION_LINE.matcher(output);
    if (!line.find()) {
      return UNIDENTIFIED;
    }
    String program = line.group(1);
    return new BuildInfo(
        line.group(2),
        program.equalsIgnoreCase("verdigris")
            ? VERDIGRIS_DESCRIPTION
            : "a build of " + program + UNKNOWN_GUARANTEE);
  }
}
