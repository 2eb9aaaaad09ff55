package dev.verdigris.sim;

import dev.verdigris.model.Position;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.store.Commit;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A writer and some readers that share a few rows, and send each request to any node. They know only
/// the responses and tokens that real clients get.
///
/// The writer passes all its tokens with each write, so its statements must have the effects that they
/// have in plain SQLite. A reader passes the tokens of some earlier write, and must see its rows or later ones.
final class TokenClients implements AutoCloseable {
  private static final int ROWS = 12;
  private static final int READERS = 4;
  private static final Duration PAUSE_MAX = Duration.ofMillis(150);
  private static final Duration WRITE_TIMEOUT = Duration.ofMillis(300);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration REPLICAS_TIMEOUT = Duration.ofSeconds(15);

  /// How often the writer checks whether its connection has closed.
  private static final Duration CONNECTION_POLL = Duration.ofMillis(500);

  private final World world;
  private final RandomGenerator random;
  private final int firstId;
  private final RowHistory history;

  /// The latest token of each origin, after each step of the history.
  private final List<List<Position>> tokens = new ArrayList<>(List.of(List.of()));

  private boolean isStopped;
  private int statements;
  private int servedReads;
  private int replicatedWrites;

  /// @param number distinguishes the rows from those of other instances
  TokenClients(World world, int number) throws SQLException {
    this.world = world;
    random = world.seededRandom.stream("clients " + number);
    firstId = number * ROWS;
    history = new RowHistory("id BETWEEN %d AND %d".formatted(firstId, firstId + ROWS - 1));
  }

  void start() {
    afterPause(this::write);
    for (int i = 0; i < READERS; i++) {
      afterPause(this::read);
    }
  }

  /// Sends no further requests.
  void stop() {
    isStopped = true;
  }

  int servedReads() {
    return servedReads;
  }

  int replicatedWrites() {
    return replicatedWrites;
  }

  private void afterPause(Runnable request) {
    world.schedule.after(
        SeededRandom.between(Duration.ZERO, PAUSE_MAX, random),
        () -> {
          if (!isStopped) {
            request.run();
          }
        });
  }

  private @Nullable SimProcess anyNode() {
    return world.hosts.get(random.nextInt(world.hosts.size())).process();
  }

  private static boolean isRunning(SimProcess node) {
    return node.host().process() == node;
  }

  private void write() {
    SimProcess node = anyNode();
    if (node == null) {
      afterPause(this::write);
      return;
    }
    node.await(
        new WaitGoal.Applied(tokens.getLast()),
        WRITE_TIMEOUT,
        ended -> {
          if (ended.isSatisfied() && isRunning(node)) {
            transact(node, nextStatement());
          } else {
            afterPause(this::write);
          }
        });
  }

  private String nextStatement() {
    int anyRow = random.nextInt(ROWS);
    int hotRow = firstId + Math.min(anyRow, random.nextInt(ROWS));
    String value = "'v" + ++statements + "'";
    String column = random.nextBoolean() ? "name" : "note";
    return switch (statements <= ROWS ? 0 : random.nextInt(10)) {
      case 0, 1 ->
          "INSERT OR IGNORE INTO service VALUES (%d, %s, 0, %2$s)"
              .formatted(statements <= ROWS ? firstId + statements - 1 : hotRow, value);
      case 2 -> "DELETE FROM service WHERE id = " + hotRow;
      case 3, 4 -> "UPDATE service SET port = port + 1 WHERE id = " + hotRow;
      case 5 ->
          "UPDATE service SET %s = %s WHERE id BETWEEN %d AND %d"
              .formatted(column, value, firstId, hotRow);
      default -> "UPDATE service SET %s = %s WHERE id = %d".formatted(column, value, hotRow);
    };
  }

  private void transact(SimProcess node, String statement) {
    var hasResponse = new boolean[1];
    node.transact(
        1,
        () -> {
          hasResponse[0] = true;
          Commit commit = node.host().store.transact(List.of(Workload.Sql.of(statement)));
          onResponse(node, statement, commit);
          return commit;
        });
    retryIfClosed(node, hasResponse);
  }

  /// A simulated process never ends between a commit and its response, so the statement has not run.
  private void retryIfClosed(SimProcess node, boolean[] hasResponse) {
    world.schedule.after(
        CONNECTION_POLL,
        () -> {
          if (!hasResponse[0] && isRunning(node)) {
            retryIfClosed(node, hasResponse);
          } else if (!hasResponse[0]) {
            afterPause(this::write);
          }
        });
  }

  private void onResponse(SimProcess node, String statement, @Nullable Commit commit) {
    history.add(statement);
    var latest = new TreeMap<Position, Position>();
    tokens.getLast().forEach(token -> latest.put(token.endOfEpoch(), token));
    if (commit != null) {
      var token = new Position(node.host().actor, commit.epochId(), commit.version().value());
      latest.put(token.endOfEpoch(), token);
      int step = history.lastStep();
      if (random.nextInt(4) == 0) {
        node.later(Duration.ZERO, () -> awaitReplicas(node, token, step));
      }
    }
    tokens.add(List.copyOf(latest.values()));
    afterPause(this::write);
  }

  /// A host that has restarted since the write counts as a replica, because it may have confirmed the
  /// write and then lost power or its disk.
  private void awaitReplicas(SimProcess node, Position token, int step) {
    int replicas = 1 + random.nextInt(world.hosts.size() - 1);
    List<Integer> starts = world.hosts.stream().map(host -> host.processCount).toList();
    List<Boolean> wereUp = world.hosts.stream().map(SimHost::isUp).toList();
    node.await(
        new WaitGoal.Replicated(token, replicas),
        REPLICAS_TIMEOUT,
        ended -> {
          if (!ended.isSatisfied()) {
            return;
          }
          replicatedWrites++;
          var lacking = new ArrayList<String>();
          for (SimHost host : world.hosts) {
            int restarts = host.processCount - starts.get(host.index);
            boolean isSameRun = restarts == (wereUp.get(host.index) ? 0 : 1);
            String missing =
                host.isUp() && isSameRun ? history.findMissingChange(step, rowsOf(host)) : null;
            if (missing != null || restarts == 0 && !wereUp.get(host.index)) {
              lacking.add(host + ": " + Objects.requireNonNullElse(missing, "down"));
            }
          }
          if (world.hosts.size() - 1 - lacking.size() < replicas) {
            throw new AssertionError(replicas + " replicas confirmed a write, but " + lacking);
          }
        });
  }

  private void read() {
    SimProcess node = anyNode();
    if (node == null) {
      afterPause(this::read);
      return;
    }
    int age = random.nextInt(1 + random.nextInt(tokens.size()));
    read(node, history.lastStep() - age, READ_TIMEOUT, () -> afterPause(this::read));
  }

  private void read(SimProcess node, int step, Duration timeout, Runnable onEnd) {
    node.await(
        new WaitGoal.Applied(tokens.get(step)),
        timeout,
        ended -> {
          if (ended.isSatisfied() && isRunning(node)) {
            servedReads++;
            String outdated = history.findOutdated(step, rowsOf(node.host()));
            if (outdated != null) {
              throw new AssertionError("a read with tokens on " + node.host() + ": " + outdated);
            }
          }
          onEnd.run();
        });
  }

  /// Begins a read with all tokens on every node.
  void readEverywhere(Duration timeout) {
    for (SimHost host : world.hosts) {
      read(Objects.requireNonNull(host.process()), history.lastStep(), timeout, () -> {});
    }
  }

  private List<String> rowsOf(SimHost host) {
    return host.store.query(history.query()).stream()
        .map(row -> Objects.requireNonNull(row.getFirst()))
        .toList();
  }

  @Override
  public void close() throws SQLException {
    history.close();
  }
}
