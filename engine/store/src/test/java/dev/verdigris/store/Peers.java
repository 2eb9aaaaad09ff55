package dev.verdigris.store;

import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import java.util.ArrayList;
import java.util.List;

/// What replicas in a test tell each other.
public final class Peers {
  private Peers() {}

  /// All versions of its own.
  static List<Changeset> writtenBy(Replica replica) {
    var told = new ArrayList<Changeset>();
    replica.read(new Need.Whole(replica.actor(), VersionRange.of(1, 1_000)), told::add);
    return told;
  }

  /// As sync does: what the book of the other has is not sent.
  public static void tellWhatIsMissing(Replica from, Replica to) {
    var changesets = new ArrayList<Changeset>();
    from.books()
        .forEach(
            (actor, book) -> {
              var held = to.books().getOrDefault(actor, ActorVersions.EMPTY).held();
              book.held()
                  .minus(held)
                  .ranges()
                  .forEach(
                      range ->
                          from.read(
                              new Need.Whole(actor, VersionRange.of(range.first(), range.last())),
                              changesets::add));
            });
    to.apply(changesets);
  }
}
