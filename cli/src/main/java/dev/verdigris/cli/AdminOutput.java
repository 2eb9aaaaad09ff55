package dev.verdigris.cli;

import dev.verdigris.client.AdminClient;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// Prints what the admin socket answers: values as indented JSON, and what the node says as a line.
///
/// Where there are values, the standard output holds nothing else: what the node says goes to the
/// standard error, and leaves an empty line behind. Scripts written for Corrosion drop the first
/// line and read JSON from the second; JSON may as well begin with an empty one.
final class AdminOutput implements AdminClient.Replies {
  private final PrintWriter out;
  private final PrintWriter err;
  private final boolean isAsCorrosion;
  private final List<String> said = new ArrayList<>();
  private boolean hasValues;

  /// @param isAsCorrosion whether all goes to `out`, in Corrosion's name
  AdminOutput(PrintWriter out, PrintWriter err, boolean isAsCorrosion) {
    this.out = out;
    this.err = err;
    this.isAsCorrosion = isAsCorrosion;
  }

  /// @return whether there were values
  static boolean ask(CommandSpec spec, String command) {
    PrintWriter out = spec.commandLine().getOut();
    var output = new AdminOutput(out, spec.commandLine().getErr(), GlobalOptions.of(spec).isCorrosionCompat());
    try (AdminClient admin = GlobalOptions.of(spec).target().admin()) {
      admin.ask(command, output);
    } finally {
      output.end();
    }
    out.flush();
    return output.hasValues;
  }

  static void askForText(CommandSpec spec, String command) {
    PrintWriter out = spec.commandLine().getOut();
    try (AdminClient admin = GlobalOptions.of(spec).target().admin()) {
      admin.ask(
          command,
          new AdminClient.Replies() {
            @Override
            public void log(String message) {}

            @Override
            public void json(@Nullable Object value) {
              out.print(value);
            }
          });
    }
    out.flush();
  }

  @Override
  public void log(String message) {
    if (isAsCorrosion) {
      InfoLine.print(out, "corrosion::admin", message);
    } else {
      said.add(message);
    }
  }

  @Override
  public void json(@Nullable Object value) {
    for (String message : said) {
      InfoLine.print(err, "verdigris::admin", message);
      out.print("\n");
    }
    err.flush();
    said.clear();
    out.print(PrettyJson.of(value) + "\n");
    hasValues = true;
  }

  /// What was said behind the last value is the result, or the end of it.
  private void end() {
    said.forEach(message -> InfoLine.print(out, "verdigris::admin", message));
    said.clear();
  }
}
