package dev.verdigris.node;

import dev.verdigris.hash.SeaHash;
import dev.verdigris.model.Position;
import dev.verdigris.model.SqlValue;
import dev.verdigris.node.runtime.Positions;
import dev.verdigris.node.runtime.WaitFailedException;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.store.Deadline;
import dev.verdigris.swim.MemberView;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A Verdigris node that runs inside the application. It stores all data of its cluster in a local
/// SQLite database, and replicates with embedded and standalone nodes alike.
///
/// ```java
/// try (VerdigrisNode node = VerdigrisNode.builder(Path.of("data")).start()) {
///   node.execute("CREATE TABLE IF NOT EXISTS flags (name TEXT PRIMARY KEY, enabled INTEGER)");
///   node.execute("INSERT OR REPLACE INTO flags VALUES (?, ?)", "dark-mode", true);
///   List<Row> rows = node.query("SELECT name FROM flags WHERE enabled");
/// }
/// ```
///
/// Statements use SQLite's syntax with positional `?` parameters. A parameter is null, a `Boolean`,
/// `Byte`, `Short`, `Integer`, `Long`, `Float`, `Double`, `String` or `byte[]`. Failures are
/// reported as [VerdigrisException].
///
/// A node sometimes restarts internally with a new actor ID, for example after it has joined a
/// large cluster from a snapshot. This object and its [LiveQuery] subscriptions stay valid; calls
/// wait until the restart is complete.
///
/// All methods are thread-safe and may be called from virtual threads. One JVM can run several
/// nodes, each with its own data directory.
public final class VerdigrisNode implements AutoCloseable {
  /// How often [#awaitReady] checks whether the node has restarted, failed or been closed.
  private static final long RESTART_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final ActorGate gate;
  private final WrittenPositions written = new WrittenPositions();

  VerdigrisNode(ActorGate gate) {
    this.gate = gate;
  }

  /// Returns a builder for a node that stores its data in `dataDirectory`, which is created if it
  /// does not exist.
  public static NodeBuilder builder(Path dataDirectory) {
    return new NodeBuilder(dataDirectory);
  }

  /// Runs one statement as its own transaction, and returns once it is committed locally.
  /// Concurrent calls share a group commit.
  ///
  /// @return the number of rows that the statement inserted, updated or deleted
  public long execute(String sql, @Nullable Object... parameters) {
    List<SqlValue> values = Statements.toSqlValues(parameters);
    return gate.call((actor, deadline) ->
        written.record(
            actor,
            actor
                .store()
                .transact(
                    deadline,
                    session -> new Transaction(session, deadline).executeValues(sql, values))));
  }

  /// Runs `work` as one transaction, and returns its result once it is committed locally. Peers
  /// apply the transaction atomically. If `work` throws, the transaction is rolled back and the
  /// exception is rethrown.
  ///
  /// `work` runs at most once, possibly on another thread. All other writes of this node, including
  /// replication, wait meanwhile, so it should not block. It must not call this node's methods.
  /// If it exceeds the node's timeout, the transaction is rolled back.
  public <T extends @Nullable Object> T transaction(Function<Transaction, T> work) {
    return gate.call((actor, deadline) ->
        written.record(
            actor,
            actor
                .store()
                .transactUngrouped(
                    deadline,
                    session -> {
                      var transaction = new Transaction(session, deadline);
                      try {
                        T result = gate.runCallback(() -> work.apply(transaction));
                        transaction.requireTimeLeft();
                        return result;
                      } finally {
                        transaction.invalidate();
                      }
                    })));
  }

  /// Runs a read-only statement on the local database and returns all of its rows.
  public List<Row> query(String sql, @Nullable Object... parameters) {
    var rows = new ArrayList<Row>();
    forEachRow(rows::add, sql, parameters);
    return rows;
  }

  /// Like [#query], but passes each row to `action` instead of collecting the rows in memory.
  /// `action` runs on one of the node's reader threads, and must not call this node's methods.
  public void forEachRow(Consumer<Row> action, String sql, @Nullable Object... parameters) {
    List<SqlValue> values = Statements.toSqlValues(parameters);
    var _ =
        gate.call((actor, deadline) ->
            actor
                .store()
                .query(
                    deadline,
                    session -> {
                      try (Statement statement = session.prepare(sql)) {
                        Statements.bind(statement, values);
                        return gate.runCallback(() -> {
                          Statements.forEachRow(statement, action);
                          return true;
                        });
                      } catch (RuntimeException failure) {
                        throw Failures.translate(failure, session.denialReason());
                      }
                    }));
  }

  /// Subscribes to a deterministic `SELECT` over replicated tables. The caller must close the
  /// subscription.
  public LiveQuery subscribe(String sql, @Nullable Object... parameters) {
    return new LiveQuery(gate, sql, Statements.toSqlValues(parameters));
  }

  /// Returns the position tokens that cover all writes made through this object so far, separated by commas. The text is empty before the first write. Pass it to [#awaitPosition] on another node, or to the HTTP or PostgreSQL API.
  public String position() {
    return written.all().stream().map(Position::toToken).collect(Collectors.joining(","));
  }

  /// Waits, for at most the node's timeout, until later queries on this node see the writes of some position tokens.
  ///
  /// @param tokens separated by commas
  /// @throws IllegalArgumentException if a token is malformed
  public void awaitPosition(String tokens) {
    List<Position> positions = Position.parseAll(tokens);
    await((waits, deadline) -> waits.awaitApplied(positions, deadline));
  }

  /// Waits, for at most the node's timeout, until `count` other nodes have stored all writes made through this object so far, and the rows found by those that changed nothing. The writes remain committed if this fails.
  public void awaitReplicas(int count) {
    if (count < 0) {
      throw new IllegalArgumentException("count must not be negative, but is " + count);
    }
    awaitReplicated(count);
  }

  /// Like [#awaitReplicas], for all other nodes that are live.
  public void awaitAllReplicas() {
    awaitReplicated(Positions.ALL_LIVE);
  }

  private void awaitReplicated(int replicas) {
    List<Position> positions = written.all();
    boolean includesStored = positions.isEmpty() || written.hasUnchangedWrite();
    await(
        (waits, deadline) -> waits.awaitReplicated(positions, includesStored, replicas, deadline));
  }

  /// Runs a wait, and repeats it after a restart as a new actor, which it would otherwise delay.
  private void await(BiConsumer<Positions, Deadline> wait) {
    Deadline deadline = gate.newDeadline();
    boolean isDone = false;
    while (!isDone) {
      isDone =
          gate.call((actor, _) -> {
            try {
              wait.accept(actor.positions(), deadline.orWhen(() -> !gate.hasActor()));
              return true;
            } catch (WaitFailedException failure) {
              if (!gate.hasActor() && !deadline.hasPassed()) {
                return false;
              }
              throw failure;
            }
          });
    }
  }

  /// Returns the other nodes that this node knows, including those that recently went down.
  public List<Member> members() {
    return gate.call((actor, _) -> actor.members().stream().map(VerdigrisNode::toMember).toList());
  }

  /// Returns whether this node has applied everything that its peers had when it met them. A node
  /// without peers to contact is caught up immediately after its start.
  public boolean isCaughtUp() {
    return gate.call((actor, _) -> actor.catchUp().isCaughtUp());
  }

  /// Waits until this node has [caught up][#isCaughtUp], or has found no peer within its
  /// [catch-up timeout][NodeBuilder#catchUpTimeout]. Call this before acting on the absence of rows.
  ///
  /// @return false if `timeout` elapsed first
  public boolean awaitReady(Duration timeout) {
    long started = System.nanoTime();
    long remaining = TimeUnit.NANOSECONDS.convert(timeout);
    long limit = remaining;
    do {
      Duration wait = Duration.ofNanos(Math.min(remaining, RESTART_CHECK_NANOS));
      if (gate.call((actor, _) -> actor.catchUp().awaitReady(wait))) {
        return true;
      }
      remaining = Math.max(limit, 0) - (System.nanoTime() - started);
    } while (remaining > 0);
    return false;
  }

  /// Returns this node's current problems, most severe first. The list is empty if all is well.
  public List<Problem> problems() {
    return gate.call((actor, _) ->
        actor.problems().list().stream()
            .map(problem ->
                new Problem(
                    problem.code().code(),
                    problem.code().isCritical(),
                    problem.since(),
                    problem.message()))
            .toList());
  }

  /// Returns the ID under which this node writes, as 32 hexadecimal digits. It changes when the
  /// node restarts as a new actor.
  public String actorId() {
    return gate.call((actor, _) -> actor.actor().toString());
  }

  /// Returns the address at which peers reach this node.
  public InetSocketAddress gossipAddress() {
    return gate.supervisor().current().gossipAddress();
  }

  /// Returns a digest of all replicated rows and of the set of transactions that this node has
  /// applied. Nodes with equal digests have converged. It reads the whole database.
  public String digest() {
    return gate.call((actor, _) -> {
      var versions = new StringBuilder();
      actor
          .store()
          .versionVector()
          .forEach((writer, applied) -> {
            if (applied.head().value() > 0) {
              versions.append(writer).append(applied.head()).append(applied.completeVersions());
            }
          });
      ContentDigest content = actor.store().digest();
      actor.store().awaitRunningMerge(); // so that the tables that these rows define exist
      return "%016x-%016x"
          .formatted(
              content.rows(), SeaHash.of(versions.toString().getBytes(StandardCharsets.UTF_8)));
    });
  }

  /// Returns why the node has failed, for example because its database is corrupt, or empty if it
  /// has not. A failed node rejects all operations, and the application must still close it.
  public Optional<String> failure() {
    return Optional.ofNullable(gate.supervisor().failure());
  }

  /// Cancels running statements, leaves the cluster and closes the database. Idempotent.
  @Override
  public void close() {
    gate.close();
  }

  private static Member toMember(MemberView view) {
    Member.State state =
        switch (view.liveness()) {
          case ALIVE -> Member.State.ALIVE;
          case SUSPECT -> Member.State.SUSPECT;
          case DOWN -> Member.State.DOWN;
        };
    return new Member(
        view.identity().actor().toString(), Addresses.socket(view.identity().address()), state);
  }
}
