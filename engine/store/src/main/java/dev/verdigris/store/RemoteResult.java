package dev.verdigris.store;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.types.ParkedVersion;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The result of merging and committing remote changesets.
///
/// @param updatedVersions the new version vector entry of every actor that the batch added versions
///     for
/// @param touched the rows that changed
/// @param parked the versions that could not be merged; they are kept and retried when the schema
///     changes
/// @param hasParked whether any version is parked, from this batch or an earlier one
/// @param schema the result of applying the cluster schema, or null if the batch did not change it
/// @param orphanCommit the local version that ran the constraint actions which the batch has justified,
///     or null if there is none
/// @param skippedTriggers the tables whose triggers failed and were skipped for a row, each with an
///     error message
public record RemoteResult(
    SortedMap<ActorId, ActorVersions> updatedVersions,
    Touched touched,
    List<ParkedVersion> parked,
    boolean hasParked,
    @Nullable SchemaResult schema,
    @Nullable Commit orphanCommit,
    SortedMap<String, String> skippedTriggers) {
  /// A summary of the changed rows.
  ///
  /// @param rows their number; a row counts once for each version that changed it
  /// @param tables the names of their tables, and possibly of others
  public record Touched(long rows, Set<String> tables) {
    static final Touched NOTHING = new Touched(0, Set.of());

    Touched and(Touched more) {
      var both = new HashSet<>(tables);
      both.addAll(more.tables);
      return new Touched(rows + more.rows, both);
    }
  }

  public RemoteResult {
    updatedVersions = Collections.unmodifiableSortedMap(new TreeMap<>(updatedVersions));
    parked = List.copyOf(parked);
  }

  public static RemoteResult of(
      SortedMap<ActorId, ActorVersions> updatedVersions,
      Engine.ApplyResult merged,
      boolean hasParked) {
    var touched = new Touched(merged.touched().count(), merged.touched().tables());
    return new RemoteResult(
        updatedVersions, touched, merged.parked(), hasParked, null, null, merged.skippedTriggers());
  }

  /// Returns this result combined with that of applying the cluster schema afterwards.
  public RemoteResult and(SchemaResult schemaResult) {
    RemoteResult unparked = schemaResult.unparked();
    return new RemoteResult(
        updatedVersions,
        touched.and(unparked.touched()),
        Stream.concat(
                parked.stream().filter(version -> !version.isStored()), unparked.parked().stream())
            .toList(), // The stored ones have been retried.
        unparked.hasParked(),
        schemaResult,
        orphanCommit,
        skippedTriggers);
  }

  /// Returns this result with the commit that ran constraint actions, if there is one.
  public RemoteResult and(@Nullable Commit commit) {
    return commit == null
        ? this
        : new RemoteResult(
            updatedVersions, touched, parked, hasParked, schema, commit, skippedTriggers);
  }
}
