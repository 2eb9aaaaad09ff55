package dev.verdigris.cli.doctor;

import dev.verdigris.admin.StatsReply;
import dev.verdigris.admin.WriterReply;
import dev.verdigris.cli.sql.TerminalText;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/// Names the source of heavy writes.
final class LoadChecks {
  /// Lower rates are reported only if they delay changes.
  private static final long STORM_ROWS_PER_SECOND = 1_000;

  private static final long STORM_BYTES_PER_SECOND = 1_000_000;

  private static final int WRITERS_SHOWN_MAX = 3;

  private LoadChecks() {}

  /// @param hasLag whether this node or a peer is behind
  static List<Finding> examine(StatsReply stats, boolean hasLag) {
    List<WriterReply> writers = stats.writers();
    if (writers.isEmpty() || (!hasLag && !isStorm(writers.getFirst()))) {
      return List.of();
    }
    boolean isLinkFull = hasLag && stats.recent() != null && stats.recent().leftToSync() > 0;
    return List.of(
        Finding.notice(
            (isLinkFull ? "a link from this node cannot keep up with the writes; " : "")
                + "the heaviest writes are by "
                + writers.stream()
                    .limit(WRITERS_SHOWN_MAX)
                    .map(LoadChecks::describe)
                    .collect(Collectors.joining(", ")),
            "if that is not an import that you expect, stop the client"
                + (writers.getFirst().isLocal()
                    ? ""
                    : "; `verdigris doctor` on that host names its user")));
  }

  private static boolean isStorm(WriterReply writer) {
    return writer.rowsPerSecond() >= STORM_ROWS_PER_SECOND
        || writer.bytesPerSecond() >= STORM_BYTES_PER_SECOND;
  }

  private static String describe(WriterReply writer) {
    String host =
        writer.isLocal()
            ? "this node"
            : Objects.requireNonNullElse(writer.name(), "actor " + writer.actorId());
    return TerminalText.visible(
        "%s%s to table %s (%d rows/s, %d kB/s)"
            .formatted(
                writer.user() == null ? "" : "user " + writer.user() + " on ",
                host,
                writer.table(),
                writer.rowsPerSecond(),
                writer.bytesPerSecond() / 1_000));
  }
}
