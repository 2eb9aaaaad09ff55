package dev.verdigris.store;

import dev.verdigris.schema.SchemaChange;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of applying a schema.
///
/// @param commit the version that replicates the existing rows of a newly replicated table, or rows
///     whose keys changed; null if there are none
/// @param unparked the result of retrying the versions that were waiting for the schema
public record SchemaResult(
    SchemaChange.Outcome outcome, @Nullable Commit commit, RemoteResult unparked) {
  public static final SchemaResult NOTHING =
      new SchemaResult(
          SchemaChange.Outcome.of(List.of(), List.of()),
          null,
          new RemoteResult(
              Collections.emptySortedMap(),
              RemoteResult.Touched.NOTHING,
              List.of(),
              false,
              null,
              null,
              Collections.emptySortedMap()));

  /// Returns the tables that changed.
  public List<String> changed() {
    return outcome.changed();
  }
}
