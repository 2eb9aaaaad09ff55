package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.admin.ConflictReply;
import dev.verdigris.crr.types.DiscardedWrite;
import dev.verdigris.crr.types.ListedConflict;
import dev.verdigris.model.SqlValue;
import dev.verdigris.store.SchemaAdministration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the reply to the `Conflicts` admin command. The manual's page on the admin socket
/// describes the format.
final class ConflictReport {
  /// The maximum number of conflicts in one reply, and separately of discarded writes.
  private static final int SHOWN_MAX = 1_000;

  private static final int VALUE_LENGTH_MAX = 256;

  private ConflictReport() {}

  static void reply(SchemaAdministration store, Replies replies) throws IOException {
    List<ListedConflict> shown = store.conflicts(SHOWN_MAX);
    long total = store.conflictCount();
    if (total > shown.size()) {
      replies.log(
          "showing the first "
              + shown.size()
              + " of "
              + total
              + " conflicts; run SELECT * FROM verdigris_conflicts to see all of them");
    }
    List<DiscardedWrite> discarded = store.discardedWrites(SHOWN_MAX, VALUE_LENGTH_MAX);
    if (discarded.size() == SHOWN_MAX) {
      replies.log(
          "showing the newest "
              + SHOWN_MAX
              + " discarded writes; run SELECT * FROM verdigris_discarded_writes to see all of"
              + " them");
    }
    replies.sendArray(
        Stream.<ConflictReply>concat(
                shown.stream().map(ConflictReport::describe),
                discarded.stream().map(ConflictReport::describe))
            .toList());
  }

  private static ConflictReply.Discarded describe(DiscardedWrite write) {
    return new ConflictReply.Discarded(
        write.id(),
        write.table(),
        json(write.key()),
        Objects.requireNonNullElse(write.column(), ""),
        json(write.lost().value()),
        write.lost().time(),
        write.lost().actor(),
        write.cause(),
        json(write.winner().value()),
        write.winner().time(),
        write.winner().actor());
  }

  private static ConflictReply.Violation describe(ListedConflict conflict) {
    return new ConflictReply.Violation(
        conflict.kind(),
        conflict.table(),
        json(conflict.key()),
        conflict.columns(),
        json(conflict.value()),
        conflict.otherTable(),
        json(conflict.otherKey()),
        conflict.since());
  }

  private static @Nullable Object json(SqlValue value) {
    return switch (value) {
      case SqlValue.Null _ -> null;
      case SqlValue.Int(var number) -> number;
      case SqlValue.Real(var number) -> number;
      case SqlValue.Text(var utf8) -> new String(utf8, StandardCharsets.UTF_8);
      case SqlValue.Blob(var bytes) -> "x'" + HexFormat.of().formatHex(bytes) + "'";
    };
  }
}
