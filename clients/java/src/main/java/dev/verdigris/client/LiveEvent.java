package dev.verdigris.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a subscription tells. First [Start], a [Row] for each row there is, and [Complete]; from
/// then on a [Change] for every row that comes, changes or goes. [LiveRows] makes the current
/// result of it.
///
/// Values are each null, `Long`, `Double`, `String` or `byte[]`.
public sealed interface LiveEvent {
  /// The result begins; or it begins anew, since changes may have been missed: then what was told
  /// before is void.
  ///
  /// @param columns their names; none if the rows are skipped
  record Start(List<String> columns) implements LiveEvent {
    public Start {
      columns = List.copyOf(columns);
    }
  }

  /// A row that is there.
  ///
  /// @param rowId names the row in later changes, until the next [Start]
  record Row(long rowId, List<@Nullable Object> values) implements LiveEvent {
    public Row {
      values = Collections.unmodifiableList(new ArrayList<>(values));
    }
  }

  /// All rows have been told.
  ///
  /// @param changeId of the last change that they hold; 0 if there was none
  record Complete(long changeId) implements LiveEvent {}

  /// A row came, changed or went.
  ///
  /// @param values as they are now; of a row that went, as they were last
  /// @param changeId one more than that of the change before
  record Change(Kind kind, long rowId, List<@Nullable Object> values, long changeId)
      implements LiveEvent {
    public Change {
      values = Collections.unmodifiableList(new ArrayList<>(values));
    }
  }

  /// What happened to a row of the result.
  enum Kind {
    INSERT,
    UPDATE,
    DELETE
  }
}
