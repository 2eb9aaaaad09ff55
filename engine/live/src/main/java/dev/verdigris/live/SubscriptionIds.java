package dev.verdigris.live;

import dev.verdigris.sqlite.Statement;
import java.util.Collections;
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
/// changes. The IDs from earlier starts are therefore [revoked][#revokeAfterFork] if peers reveal an older image.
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

  /// Stores the first ID of a new query. It is committed with the initial result, at the latest.
  void create(LiveQuery query) {
    results
        .stage("INSERT INTO subscription VALUES (?1, ?2, ?3, ?4)")
        .bindText(1, query.id().toString())
        .bindLong(2, query.number())
        .bindLong(3, ACTIVE)
        .bindLong(4, query.isDurable() ? 1 : 0)
        .run();
    register(query, query.id(), ACTIVE);
    query.markIssued(query.id());
  }

  /// Admits a subscriber that has sent the text of the query.
  ///
  /// @return its ID, or nothing if there is evidence of a lost change
  Optional<UUID> admitByText(LiveQuery query, Start start) {
    if (!registry.contains(query)) {
      return Optional.of(query.subscriptionId()); // Its stream reports why the query has ended.
    }
    SequencedMap<UUID, Long> ids = query.subscriptionIds();
    if (start.isResume()) {
      // It may have had any of the IDs. Only a revoked one proves that changes were lost.
      if (ids.containsValue(REVOKED) || start.after() > Collections.max(ids.values())) {
        return Optional.empty();
      }
      activate(query, query.subscriptionId());
    } else if (ids.lastEntry().getValue() != ACTIVE) {
      issue(query);
    }
    return Optional.of(query.subscriptionId());
  }

  /// Admits a subscriber that has sent an ID.
  ///
  /// @return that ID, or nothing if it is no longer valid or the subscriber has received a lost change
  Optional<UUID> admitById(LiveQuery query, UUID id, Start start) {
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
      setLimit(query, id, REVOKED);
      return Optional.empty();
    }
    if (start.after() > query.lastChange()) {
      return Optional.empty();
    }
    activate(query, id);
    return Optional.of(id);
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
        setLimit(query, id, REVOKED);
      }
    }
  }

  private void activate(LiveQuery query, UUID id) {
    if (!Objects.equals(query.subscriptionIds().get(id), ACTIVE)) {
      setLimit(query, id, ACTIVE);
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
