package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.store.ChangedRows;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Implements [dev.verdigris.store.LocalSession#reportChanges]. Confined to the writer thread.
record ChangeReport(List<String> tables, Consumer<ChangedRows> listener) {

  static final ChangeReport NONE = new ChangeReport(List.of(), _ -> {});

  private static final int FIRST_KEYS_MAX = 5;

  /// Summarizes the version that the engine has just recorded.
  ///
  /// @param afterCommit receives the calls of the listener
  void prepare(Engine engine, List<Runnable> afterCommit) {
    var summaries = new ArrayList<ChangedRows>();
    engine.forEachRecorded(
        tables, (table, key, isDeleted) -> add(summaries, table, text(key), isDeleted));
    summaries.forEach(each -> afterCommit.add(() -> listener.accept(each)));
  }

  private static void add(
      List<ChangedRows> summaries, String table, String key, boolean isDeleted) {
    for (int i = 0; i < summaries.size(); i++) {
      ChangedRows rows = summaries.get(i);
      if (rows.table().equals(table) && rows.areDeleted() == isDeleted) {
        summaries.set(i, extend(rows, key));
        return;
      }
    }
    summaries.add(new ChangedRows(table, isDeleted, 1, List.of(key), key));
  }

  private static ChangedRows extend(ChangedRows rows, String key) {
    String prefix = rows.commonPrefix();
    while (!key.startsWith(prefix)) {
      prefix = prefix.substring(0, prefix.offsetByCodePoints(prefix.length(), -1));
    }
    List<String> first =
        rows.count() < FIRST_KEYS_MAX
            ? Stream.concat(rows.firstKeys().stream(), Stream.of(key)).toList()
            : rows.firstKeys();
    return new ChangedRows(rows.table(), rows.areDeleted(), rows.count() + 1, first, prefix);
  }

  private static String text(PackedKey key) {
    try {
      return key.unpack().stream()
          .map(each ->
              each instanceof SqlValue.Text text
                  ? new String(text.utf8(), StandardCharsets.UTF_8)
                  : "?")
          .collect(Collectors.joining("/"));
    } catch (MalformedMessageException _) {
      throw new InvariantViolationError("the key of a written row cannot be unpacked");
    }
  }
}
