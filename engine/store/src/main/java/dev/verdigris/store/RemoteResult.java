package dev.verdigris.store;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.merge.ParkedVersion;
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

/// Changesets of others that are durable.
///
/// @param books what is now held of every actor the batch told something new about
/// @param touched what has changed
/// @param parked the versions that could not be merged; they are kept and tried again when the
///     schema changes
/// @param hasParked whether any version is, of this batch or an earlier one
/// @param schema what following the cluster's schema has done; null if it is as before
/// @param settled a version of our own that does what the schema says with rows of ours whose
///     parent the batch has deleted; null if there is none
public record RemoteResult(
    SortedMap<ActorId, ActorVersions> books,
    Touched touched,
    List<ParkedVersion> parked,
    boolean hasParked,
    @Nullable SchemaResult schema,
    @Nullable Commit settled) {
  /// @param rows of which something changed; one that several versions changed counts for each
  /// @param tables the names of their tables, and perhaps of others
  public record Touched(long rows, Set<String> tables) {
    static final Touched NOTHING = new Touched(0, Set.of());

    Touched and(Touched more) {
      var both = new HashSet<>(tables);
      both.addAll(more.tables);
      return new Touched(rows + more.rows, both);
    }
  }

  public RemoteResult {
    books = Collections.unmodifiableSortedMap(new TreeMap<>(books));
    parked = List.copyOf(parked);
  }

  public static RemoteResult of(
      SortedMap<ActorId, ActorVersions> books, Engine.Taken taken, boolean hasParked) {
    var touched = new Touched(taken.touched().count(), taken.touched().tables());
    return new RemoteResult(books, touched, taken.parked(), hasParked, null, null);
  }

  /// The same, after which the tables were made what the cluster says.
  public RemoteResult and(SchemaResult followed) {
    RemoteResult unparked = followed.unparked();
    return new RemoteResult(
        books,
        touched.and(unparked.touched()),
        Stream.concat(
                parked.stream().filter(version -> !version.held()), unparked.parked().stream())
            .toList(), // held ones were tried again
        unparked.hasParked(),
        followed,
        settled);
  }

  /// The same, after which rows of ours were settled.
  public RemoteResult and(@Nullable Commit settledNow) {
    return settledNow == null
        ? this
        : new RemoteResult(books, touched, parked, hasParked, schema, settledNow);
  }
}
