package dev.verdigris.cli.support;

import dev.verdigris.admin.AdminHandler;
import dev.verdigris.cli.output.InfoLine;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.client.AdminClient;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prints a response from the admin socket: values as indented JSON, and log messages as lines.
///
/// If the response contains values, standard output contains only JSON. Preceding log messages then
/// go to standard error, and each is replaced by an empty line on standard output. This keeps
/// scripts written for Corrosion working, which skip the first line and parse the rest as JSON.
public final class AdminOutput implements AdminClient.Replies {
  private final PrintWriter out;
  private final PrintWriter err;
  private final boolean isCorrosionCompat;
  private final List<String> pendingMessages = new ArrayList<>();
  private boolean hasValues;

  /// @param isCorrosionCompat whether log messages also go to `out`, with Corrosion's prefix
  public AdminOutput(PrintWriter out, PrintWriter err, boolean isCorrosionCompat) {
    this.out = out;
    this.err = err;
    this.isCorrosionCompat = isCorrosionCompat;
  }

  boolean hasValues() {
    return hasValues;
  }

  @Override
  public void log(String message) {
    if (message.equals(
        AdminHandler.UNCHANGED)) { // scripts find it in the same place for all commands
      err.println(message);
      err.flush();
    } else if (isCorrosionCompat) {
      InfoLine.print(out, "corrosion::admin", message);
    } else {
      pendingMessages.add(message);
    }
  }

  @Override
  public void json(@Nullable Object value) {
    for (String message : pendingMessages) {
      InfoLine.print(err, "verdigris::admin", message);
      out.print("\n");
    }
    err.flush();
    pendingMessages.clear();
    out.print(PrettyJson.of(value) + "\n");
    hasValues = true;
  }

  /// Prints the log messages that followed the last value. They are part of the result, so they go
  /// to standard output.
  void flushMessages() {
    pendingMessages.forEach(message -> InfoLine.print(out, "verdigris::admin", message));
    pendingMessages.clear();
  }
}
