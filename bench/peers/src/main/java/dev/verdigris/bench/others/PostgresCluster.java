package dev.verdigris.bench.others;

import dev.verdigris.bench.comparison.Deployment;
import dev.verdigris.bench.comparison.Session;
import dev.verdigris.bench.harness.ServerProcess;
import dev.verdigris.bench.harness.TempDirectory;
import dev.verdigris.bench.postgres.PostgresBinaries;
import dev.verdigris.cli.nodes.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/// A PostgreSQL primary with two streaming replicas. A row's key combines its group and its number.
///
/// Replicas do not deliver notifications. Watchers therefore `LISTEN` on the primary, as they would
/// from another machine, and the statement that writes a watched row also notifies them.
final class PostgresCluster implements Deployment {
  private static final String USER = PostgresBinaries.USER;
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(20);

  record Node(ServerProcess process, Path data, int port) {
    Connection connect() throws SQLException {
      return DriverManager.getConnection(
          "jdbc:postgresql://127.0.0.1:" + port + "/postgres", USER, "");
    }

    boolean responds() {
      try (Connection connection = connect()) {
        return connection.isValid(0);
      } catch (SQLException _) {
        return false;
      }
    }
  }

  private final String version;
  private final PostgresBinaries programs;
  private final List<String> asUser;
  private final List<Node> nodes;
  private final Set<Integer> watched = ConcurrentHashMap.newKeySet();

  private PostgresCluster(
      String version, PostgresBinaries programs, List<String> asUser, List<Node> nodes) {
    this.version = version;
    this.programs = programs;
    this.asUser = asUser;
    this.nodes = List.copyOf(nodes);
  }

  /// Initializes and starts the cluster.
  ///
  /// @param asUser the command prefix that switches to an unprivileged user
  static PostgresCluster start(
      String version, PostgresBinaries programs, List<String> asUser, List<Node> nodes)
      throws IOException, InterruptedException {
    var cluster = new PostgresCluster(version, programs, asUser, nodes);
    Node primary = nodes.getFirst();
    programs.createDatabase(asUser, primary.data());
    primary.process().start();
    awaitReady(primary);
    cluster.execute("CREATE TABLE items (id BIGINT PRIMARY KEY, value TEXT)");
    for (Node replica : nodes.subList(1, NODES)) {
      cluster.copyTo(replica);
      awaitReady(replica);
    }
    return cluster;
  }

  private static void awaitReady(Node node) throws InterruptedException {
    boolean responds =
        Polling.until(
            () -> {
              node.process().requireRunning();
              return node.responds();
            },
            PAUSE,
            START_TIMEOUT);
    if (!responds) {
      throw node.process().failed("does not respond");
    }
  }

  /// Creates a replica from a base backup of the primary and starts it.
  private void copyTo(Node replica) throws IOException, InterruptedException {
    programs.run(
        asUser,
        "pg_basebackup",
        "-h",
        "127.0.0.1",
        "-p",
        String.valueOf(nodes.getFirst().port()),
        "-U",
        USER,
        "-D",
        replica.data().toString(),
        "-R",
        "-c",
        "fast",
        "--no-sync");
    replica.process().start();
  }

  private void execute(String sql) throws IOException {
    try (Connection connection = nodes.getFirst().connect();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException failure) {
      throw new IOException(failure);
    }
  }

  private static long key(int group, int number) {
    return ((long) group << Integer.SIZE) + number;
  }

  @Override
  public String version() {
    return version;
  }

  @Override
  public String writeGuarantee() {
    return "acknowledges a write once the primary has committed; two replicas stream from it."
        + " synchronous_commit = off does not wait for fsync. Replicas deliver no"
        + " notifications, so events come from LISTEN on the primary";
  }

  @Override
  public List<ServerProcess> nodes() {
    return nodes.stream().map(Node::process).toList();
  }

  @Override
  public Session connect() throws IOException {
    try {
      return new PostgresSession(nodes.getFirst().connect(), watched);
    } catch (SQLException failure) {
      throw new IOException(failure);
    }
  }

  private static final class PostgresSession implements Session {
    private final Connection connection;
    private final PreparedStatement insert;
    private final PreparedStatement insertAndNotify;
    private final PreparedStatement select;
    private final Set<Integer> watched;

    PostgresSession(Connection connection, Set<Integer> watched) throws SQLException {
      this.connection = connection;
      this.watched = watched;
      insert = connection.prepareStatement("INSERT INTO items VALUES (?, ?)");
      insertAndNotify =
          connection.prepareStatement(
              "WITH written AS (INSERT INTO items"
                  + " VALUES (?, ?) RETURNING id) SELECT pg_notify('items', id::text)"
                  + " FROM written");
      select = connection.prepareStatement("SELECT value FROM items WHERE id = ?");
    }

    @Override
    public void write(int group, int number) throws IOException {
      PreparedStatement statement = watched.contains(group) ? insertAndNotify : insert;
      try {
        statement.setLong(1, key(group, number));
        statement.setString(2, VALUE);
        statement.execute();
      } catch (SQLException failure) {
        throw new IOException(failure);
      }
    }

    @Override
    public void transact(int group, int first, int rows) throws IOException {
      try {
        connection.setAutoCommit(false);
        for (int i = 0; i < rows; i++) {
          insert.setLong(1, key(group, first + i));
          insert.setString(2, VALUE);
          insert.addBatch();
        }
        insert.executeBatch();
        connection.commit();
      } catch (SQLException failure) {
        throw new IOException(failure);
      }
    }

    @Override
    public void read(int group, int number) throws IOException {
      try {
        select.setLong(1, key(group, number));
        try (ResultSet found = select.executeQuery()) {
          if (!found.next() || !VALUE.equals(found.getString(1))) {
            throw new IOException("the row is missing or has an unexpected value");
          }
        }
      } catch (SQLException failure) {
        throw new IOException(failure);
      }
    }

    @Override
    public void close() {
      PostgresCluster.close(connection);
    }
  }

  private static void close(Connection connection) {
    try {
      connection.abort(Runnable::run); // works even while a thread waits for notifications
    } catch (SQLException failure) {
      throw new IllegalStateException(failure);
    }
  }

  @Override
  public Watch watch(int group, IntConsumer onRow) throws IOException {
    watched.add(group);
    try {
      Connection connection = nodes.getFirst().connect();
      try (Statement listen = connection.createStatement()) {
        listen.execute("LISTEN items");
      }
      Thread.ofVirtual().name("watch").start(() -> listen(connection, group, onRow));
      return () -> close(connection);
    } catch (SQLException failure) {
      throw new IOException(failure);
    }
  }

  private static void listen(Connection connection, int group, IntConsumer onRow) {
    try {
      PGConnection notified = connection.unwrap(PGConnection.class);
      while (true) {
        for (PGNotification notification : notified.getNotifications(0)) {
          long key = Long.parseLong(notification.getParameter());
          if (key >>> Integer.SIZE == group) {
            onRow.accept((int) key);
          }
        }
      }
    } catch (SQLException _) {
      // The watch was closed.
    }
  }

  @Override
  public void fill(int group, int rows) throws IOException {
    execute(
        "INSERT INTO items SELECT "
            + key(group, 0)
            + " + i, '"
            + VALUE
            + "' FROM generate_series(0, "
            + (rows - 1)
            + ") AS series(i)");
  }

  @Override
  public boolean spareHasRows(int group, int rows) {
    try (Connection connection = nodes.getLast().connect();
        Statement statement = connection.createStatement();
        ResultSet count =
            statement.executeQuery(
                "SELECT count(*) FROM items WHERE id"
                    + " BETWEEN "
                    + key(group, 0)
                    + " AND "
                    + key(group, Integer.MAX_VALUE))) {
      return count.next() && count.getInt(1) == rows;
    } catch (SQLException _) {
      return false;
    }
  }

  @Override
  public void replaceSpare() throws IOException, InterruptedException {
    TempDirectory.delete(nodes.getLast().data());
    copyTo(nodes.getLast());
  }

  @Override
  public void close() {
    // Sessions and watches close their own connections.
  }
}
