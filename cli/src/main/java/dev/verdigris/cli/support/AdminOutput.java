package dev.verdigris.cli.support;

import dev.verdigris.admin.AdminHandler;
import dev.verdigris.cli.output.InfoLine;
import dev.verdigris.client.AdminClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Prints a response from the admin socket: its values, and its log messages as lines.
///
/// If the response contains values, standard output contains only those. Preceding log messages then
/// go to standard error. In a pipe, an empty line replaces each, because scripts written for
/// Corrosion skip the first line and parse the rest as JSON.
public final class AdminOutput implements AdminClient.Replies {
  private final InfoLine out;
  private final InfoLine err;
  private final boolean isCorrosionCompat;
  private final Function<@Nullable Object, String> format;
  private final List<String> pendingMessages = new ArrayList<>();
  private boolean hasValues;

  /// @param isCorrosionCompat whether all log messages go to `out`
  public AdminOutput(
      InfoLine out,
      InfoLine err,
      boolean isCorrosionCompat,
      Function<@Nullable Object, String> format) {
    this.out = out;
    this.err = err;
    this.isCorrosionCompat = isCorrosionCompat;
    this.format = format;
  }

  boolean hasValues() {
    return hasValues;
  }

  @Override
  public void log(String message) {
    if (message.equals(
        AdminHandler.UNCHANGED)) { // scripts find it in the same place for all commands
      InfoLine.plain(err.writer()).print(message);
    } else if (isCorrosionCompat) {
      out.print(message);
    } else {
      pendingMessages.add(message);
    }
  }

  @Override
  public void json(@Nullable Object value) {
    for (String message : pendingMessages) {
      err.print(message);
      out.writer().print(out.prefix().isEmpty() ? "" : "\n");
    }
    pendingMessages.clear();
    out.writer().print(format.apply(value) + "\n");
    hasValues = true;
  }

  /// Prints the log messages that followed the last value. They are part of the result, so they go
  /// to standard output.
  void flushMessages() {
    pendingMessages.forEach(out::print);
    pendingMessages.clear();
  }
}
