package dev.verdigris.live;

import dev.verdigris.sqlite.Statement;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;

/// Issues and stores the IDs by which clients resume, and decides whether they may. Guarded by the
/// engine's lock.
///
/// Any start may be from an older disk image. Change IDs must stay consecutive, so the node then
/// assigns IDs again that clients have received for other changes. A start therefore *suspends* each
/// subscription ID at the last stored change. A client that resumes at or before that change
/// reactivates the ID, and one that resumes after it revokes the ID. New subscribers never get a
/// suspended ID, because their resumes would look like those of a client with lost changes.
///
/// Clients that share an ID cannot be told apart, so one can reactivate it for another that has lost
/// changes. A [ReactivatedId] therefore counts its streams. The IDs from earlier starts are also
/// [revoked][#revokeAfterFork] if peers reveal an older image.
final class SubscriptionIds {
  private static final System.Logger LOG = System.getLogger(SubscriptionIds.class.getName());

  /// The most IDs of one query. At the limit, the one suspended at the oldest change is removed.
  static final int PER_QUERY_MAX = 16;

  /// The value of an ID in [LiveQuery#subscriptionIds] while it is not suspended.
  static final long ACTIVE = Long.MAX_VALUE;

  /// The value of an ID that no client may use. It is kept until it [expires][#expire], so that its
  /// clients cannot resume by the query's text either.
  private static final long REVOKED = -1;

  private final ResultWriter results;
  private final QueryRegistry registry;
  private final Map<UUID, ReactivatedId> reactivated = new HashMap<>();

  SubscriptionIds(ResultWriter results, QueryRegistry registry) {
    this.results = results;
    this.registry = registry;
  }

  /// Loads and suspends the IDs of a stored query.
  void load(LiveQuery query) {
    results
        .write("UPDATE subscription SET suspended_at = ?2 WHERE query = ?1 AND suspended_at = ?3")
        .bindLong(1, query.number())
        .bindLong(2, query.lastChange())
        .bindLong(3, ACTIVE)
        .run();
    Statement row =
        results.write(
            "SELECT uuid, suspended_at, durable FROM subscription WHERE query = ?1 ORDER BY rowid");
    row.bindLong(1, query.number());
    while (row.step()) {
      UUID id = UUID.fromString(Objects.requireNonNull(row.columnText(0)));
      register(query, id, row.columnLong(1));
      if (row.columnLong(2) != 0) {
        query.markDurable();
      }
    }
    row.reset();
    if (query.subscriptionIds().isEmpty()) { // Releases up to 0.4.0 stored only the query's own ID.
      add(query, query.id(), query.lastChange());
    }
  }

  /// Stores the first ID of a new query.
  void create(LiveQuery query) {
    add(query, query.id(), ACTIVE);
    query.markIssued(query.id());
  }

  /// Returns whether a subscriber would be rejected now, but admitted once its previous stream has
  /// ended.
  boolean needsEndedStream(UUID id, Start start) {
    ReactivatedId streams = reactivated.get(id);
    return streams != null && !streams.canResume(start.after());
  }

  /// Admits a subscriber that has sent the text of the query.
  ///
  /// @return its ID, or nothing if it may have received a lost change
  Optional<UUID> admitByText(LiveQuery query, Start start, QueryStream stream) {
    if (!registry.contains(query)) {
      return Optional.of(query.subscriptionId()); // Its stream reports why the query has ended.
    }
    SequencedMap<UUID, Long> ids = query.subscriptionIds();
    if (start.isResume()) {
      if (start.after() > Collections.min(ids.values())) {
        return Optional.empty(); // It may have had any of the IDs.
      }
    } else if (ids.lastEntry().getValue() != ACTIVE) {
      issue(query);
    }
    return admit(query, query.subscriptionId(), start, stream);
  }

  /// Admits a subscriber that has sent an ID.
  ///
  /// @return that ID, or nothing if it is no longer valid or the subscriber has received a lost change
  Optional<UUID> admitById(LiveQuery query, UUID id, Start start, QueryStream stream) {
    Long suspendedAt = query.subscriptionIds().get(id);
    if (suspendedAt == null || suspendedAt == REVOKED || !registry.contains(query)) {
      return Optional.empty();
    }
    if (start.after() > suspendedAt) {
      LOG.log(
          System.Logger.Level.WARNING,
          "revoked a subscription because a client has changes that the disk has lost"
              + " subscription={0} from={1} stored={2}",
          id,
          Long.toString(start.after()),
          suspendedAt.toString());
      revoke(query, id);
      return Optional.empty();
    }
    return start.after() > query.lastChange() ? Optional.empty() : admit(query, id, start, stream);
  }

  /// Reactivates the ID if it is suspended, and counts the stream if the ID was reactivated.
  private Optional<UUID> admit(LiveQuery query, UUID id, Start start, QueryStream stream) {
    long suspendedAt = Objects.requireNonNull(query.subscriptionIds().get(id));
    if (suspendedAt != ACTIVE) {
      setLimit(query, id, ACTIVE);
      reactivated.put(id, new ReactivatedId(suspendedAt));
    }
    ReactivatedId streams = reactivated.get(id);
    if (streams == null) {
      return Optional.of(id);
    }
    if (streams.tryResume(start.after())) {
      stream.attachTo(streams);
      return Optional.of(id);
    }
    LOG.log(
        System.Logger.Level.WARNING,
        "rejected a resume because the node knows of no ended stream that it continues"
            + " subscription={0} from={1}",
        id,
        Long.toString(start.after()));
    if (streams.hasReplacedStream()) {
      revoke(query, id);
    }
    return Optional.empty();
  }

  /// Stops counting streams, once the clients from before the start have had their time to resume.
  void trustReactivatedIds() {
    reactivated.clear();
  }

  /// Records that the query must survive a power failure for as long as this ID exists.
  void markDurable(LiveQuery query, UUID id) {
    query.markDurable();
    results
        .write("UPDATE subscription SET durable = 1 WHERE uuid = ?1 AND NOT durable")
        .bindText(1, id.toString())
        .run();
  }

  /// Removes the suspended and revoked IDs of a query, except for its newest ID.
  void expire(LiveQuery query) {
    SequencedMap<UUID, Long> ids = query.subscriptionIds();
    if (ids.size() > 1) {
      for (UUID id : List.copyOf(ids.keySet())) {
        if (!Objects.equals(ids.get(id), ACTIVE) && !id.equals(query.subscriptionId())) {
          remove(query, id);
        }
      }
    }
  }

  /// Revokes the IDs of a query under which clients may have received another copy's changes.
  ///
  /// @param mayBeMemoryCopy whether the copy may have been made while this process was running, which
  ///     also affects the ID that it has issued itself
  void revokeAfterFork(LiveQuery query, boolean mayBeMemoryCopy) {
    for (UUID id : List.copyOf(query.subscriptionIds().keySet())) {
      if (mayBeMemoryCopy || !query.isIssuedSinceStart(id)) {
        revoke(query, id);
      }
    }
  }

  private void revoke(LiveQuery query, UUID id) {
    setLimit(query, id, REVOKED);
    ReactivatedId streams = reactivated.remove(id);
    if (streams != null) {
      streams.revoke();
      query.channel().wakeSubscribers();
    }
  }

  private void setLimit(LiveQuery query, UUID id, long suspendedAt) {
    query.subscriptionIds().put(id, suspendedAt);
    results
        .write("UPDATE subscription SET suspended_at = ?2 WHERE uuid = ?1")
        .bindText(1, id.toString())
        .bindLong(2, suspendedAt)
        .run();
  }

  private void issue(LiveQuery query) {
    UUID id = UUID.randomUUID();
    add(query, id, ACTIVE);
    query.markIssued(id);
    SequencedMap<UUID, Long> ids = query.subscriptionIds();
    if (ids.size() > PER_QUERY_MAX) {
      remove(query, Collections.min(ids.entrySet(), Map.Entry.comparingByValue()).getKey());
    }
  }

  private void add(LiveQuery query, UUID id, long suspendedAt) {
    results
        .write("INSERT INTO subscription VALUES (?1, ?2, ?3, 0)")
        .bindText(1, id.toString())
        .bindLong(2, query.number())
        .bindLong(3, suspendedAt)
        .run();
    register(query, id, suspendedAt);
  }

  private void register(LiveQuery query, UUID id, long suspendedAt) {
    query.addSubscriptionId(id, suspendedAt);
    registry.addId(id, query);
  }

  private void remove(LiveQuery query, UUID id) {
    results.write("DELETE FROM subscription WHERE uuid = ?1").bindText(1, id.toString()).run();
    query.subscriptionIds().remove(id);
    registry.removeId(id);
  }
}
