package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Position;
import dev.verdigris.position.ClientWaits;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Commit;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.LocalWork;
import dev.verdigris.store.database.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One process of a simulated node, as its clients see it. Transactions and queries take no virtual time, so
/// nothing comes between two calls. Waits end in a later event.
public final class Endpoint {
  private static final Duration PARKED_POLL_INTERVAL = Duration.ofMillis(100);

  private final World world;
  private final SimProcess process;
  private final ActorId actor;
  private boolean isStopping;

  /// @param error null if the transaction has committed
  /// @param token null if it has changed no replicated row
  /// @param reliesOnStoredRows see [Commit#reliesOnStoredRows]
  public record Response(
      @Nullable String error,
      @Nullable Position token,
      List<String> notices,
      boolean reliesOnStoredRows) {}

  Endpoint(World world, SimProcess process) {
    this.world = world;
    this.process = process;
    actor = process.host().actor;
  }

  public int host() {
    return process.host().index;
  }

  /// Returns whether the process still accepts requests.
  public boolean isOpen() {
    return !isStopping && process.host().process() == process;
  }

  /// Returns whether its host has become another actor since, as it does when it replaces its database.
  public boolean hasEndedActor() {
    return !process.host().actor.equals(actor);
  }

  void rejectRequests() {
    isStopping = true;
  }

  /// Runs the statements as one transaction.
  public Response execute(List<String> statements) {
    return execute(statements, /* waitsForReplicas= */ false);
  }

  public Response execute(List<String> statements, boolean waitsForReplicas) {
    var notices = new ArrayList<String>();
    return transact(
        notices,
        session -> {
          session.requireReplicatedTables(waitsForReplicas);
          for (String statement : statements) {
            session.execute(statement);
            String notice = session.takeNotice();
            if (notice != null) {
              notices.add(notice);
            }
          }
          return true;
        });
  }

  public Response transact(Consumer<LocalSession> work) {
    return transact(
        List.of(),
        session -> {
          work.accept(session);
          return true;
        });
  }

  <X extends Exception> Response transact(List<String> notices, LocalWork<Boolean, X> work)
      throws X {
    Commit commit;
    try {
      commit = replica().transact(work).commit();
    } catch (SqliteException e) {
      if (e.isFatal()) {
        throw e;
      }
      return new Response(e.getMessage(), null, List.of(), true);
    }
    if (commit == null) {
      return new Response(null, null, notices, true);
    }
    process.host().store.syncDisk();
    process.committed(commit);
    var token = new Position(process.host().actor, commit.epochId(), commit.version().value());
    return new Response(null, token, notices, commit.reliesOnStoredRows());
  }

  /// Returns each value as a string.
  public List<List<@Nullable String>> query(String sql) {
    return process.host().store.query(sql);
  }

  /// Returns the first column of a query.
  public List<String> texts(String sql) {
    return query(sql).stream().map(row -> String.valueOf(row.getFirst())).toList();
  }

  /// Returns the KV keys whose last value the node keeps for `kv recover`.
  public Set<String> deletedKeys() {
    return replica().deletedValues().keySet();
  }

  /// Returns whether the node has stored the transaction with a token's version number.
  public boolean hasStored(Position token) {
    return replica()
        .versionVector()
        .getOrDefault(token.actor(), ActorVersions.EMPTY)
        .completeVersions()
        .contains(token.version());
  }

  /// Returns whether the node has stored transactions that it cannot show, as `doctor` reports.
  public boolean hasParkedVersions() {
    return replica().connection().query("SELECT 1 FROM __vg_parked").exist();
  }

  /// Waits as a request with tokens does, and reports whether the node would then serve it.
  public void awaitTokens(List<Position> tokens, Duration timeout, Consumer<Boolean> onEnd) {
    long deadlineNanos = world.schedule.elapsedNanos() + timeout.toNanos();
    process.await(
        new WaitGoal.Applied(tokens),
        timeout,
        ended -> {
          if (ended.isSatisfied()
              && ClientWaits.awaitsParkedVersions(process.host().actor, tokens)) {
            awaitNoParkedVersions(deadlineNanos, onEnd);
          } else {
            onEnd.accept(ended.isSatisfied() && isOpen());
          }
        });
  }

  private void awaitNoParkedVersions(long deadlineNanos, Consumer<Boolean> onEnd) {
    if (!isOpen() || world.schedule.elapsedNanos() > deadlineNanos) {
      onEnd.accept(false);
    } else if (hasParkedVersions()) {
      world.schedule.after(PARKED_POLL_INTERVAL, () -> awaitNoParkedVersions(deadlineNanos, onEnd));
    } else {
      onEnd.accept(true);
    }
  }

  /// Waits as a write with `replicas` does, and reports whether its response is a success.
  public void awaitReplicas(
      Response written, int replicas, Duration timeout, Consumer<Boolean> onEnd) {
    Position token = written.token();
    List<WaitGoal> goals =
        ClientWaits.replicationGoals(
            token == null ? List.of() : List.of(token),
            written.reliesOnStoredRows() ? stored() : null,
            replicas);
    var results = new ArrayList<Boolean>();
    for (WaitGoal goal : goals) {
      process.await(
          goal,
          timeout,
          ended -> {
            results.add(ended.isSatisfied());
            if (results.size() == goals.size()) {
              onEnd.accept(!results.contains(false));
            }
          });
    }
  }

  private ClientWaits.Stored stored() {
    Replica replica = replica();
    return new ClientWaits.Stored(
        replica.actor(),
        replica.actorsWithChanges(),
        replica.versionVector(),
        replica.loadEpochs(),
        replica.loadProvisionalVersions().stranded());
  }

  private Replica replica() {
    return FaultyStore.of(process.host()).replica();
  }

  @Override
  public String toString() {
    return "host " + host();
  }
}
