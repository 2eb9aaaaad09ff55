package dev.verdigris.store.database;

import dev.verdigris.model.Changeset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// What a migration tool sends as one transaction.
enum MigrationUnit {
  HISTORY,
  MIGRATION,
  STATEMENT;

  /// Runs migrations, and returns their changes as they are broadcast.
  List<Changeset> migrate(Replica replica, List<List<String>> history) {
    List<String> statements = history.stream().flatMap(List::stream).toList();
    List<List<String>> transactions =
        switch (this) {
          case HISTORY -> List.of(statements);
          case MIGRATION -> history;
          case STATEMENT -> statements.stream().map(List::of).toList();
        };
    var changesets = new ArrayList<Changeset>();
    for (List<String> transaction : transactions) {
      changesets.addAll(
          ReplicaGroup.run(
              replica,
              Stream.concat(Stream.of("PRAGMA foreign_keys = OFF"), transaction.stream())
                  .toArray(String[]::new)));
    }
    return changesets;
  }
}
