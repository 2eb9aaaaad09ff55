package dev.verdigris.bench.chaos;

import dev.verdigris.bench.chaos.ChaosSchema.NoteNames;
import dev.verdigris.bench.chaos.History.Tokens;
import dev.verdigris.cli.nodes.Polling;
import dev.verdigris.client.ClientException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Checks the state that a cluster must reach once writes and faults have stopped. It reads rows
/// with plain queries, so it does not depend on the nodes' own digests.
final class ConvergenceCheck implements AutoCloseable {
  /// Allows for a whole pass of the background comparison, which repairs altered bytes.
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final int POLLS_PER_REPORT = 30;
  private static final int HEALTH_TIMEOUT_MILLIS = 30_000;

  private static final String TABLES =
      """
      SELECT name FROM sqlite_schema WHERE type = 'table'
      AND (name IN ('account', 'balance', 'booking', 'device', 'ledger', 'part', 'ticket',
                    'project', 'step', 'task')
           OR name GLOB 'note_[0-9]')
      ORDER BY name
      """;

  private final History history;
  private final Consumer<String> progress;
  private final Map<ChaosNode, LiveResult> liveResults = new HashMap<>();
  private List<String> differences = List.of();
  private int polls;

  ConvergenceCheck(History history, Consumer<String> progress) {
    this.history = history;
    this.progress = progress;
  }

  /// Waits until the nodes have the same schema and rows, including every acknowledged write, their
  /// live queries match their rows, and they report no problem.
  ///
  /// @param checksHealth false while nodes run a release that does not list its problems
  /// @throws ViolationException if that does not happen in time
  void await(List<ChaosNode> nodes, boolean checksHealth) throws InterruptedException {
    polls = 0;
    if (!Polling.until(() -> hasConverged(nodes, checksHealth), POLL_INTERVAL, TIMEOUT)) {
      throw new ViolationException(
          "no convergence after " + TIMEOUT.toSeconds() + " s: " + String.join("; ", differences));
    }
  }

  /// Compares converged nodes with plain SQLite, because they can all agree on a loss.
  ///
  /// @throws ViolationException if a node has other rows
  static void requireRowsOf(ReferenceDatabase reference, List<ChaosNode> nodes) {
    for (String sql : SerialWorkload.QUERIES) {
      Set<String> expected = reference.rows(sql);
      for (ChaosNode node : nodes) {
        Set<String> actual = rows(node, sql);
        if (!actual.equals(expected)) {
          throw new ViolationException(
              "%s differs from plain SQLite without concurrent writes: %s; only in SQLite: %s; only on the node: %s"
                  .formatted(
                      node.name(),
                      sql,
                      examplesOnlyIn(expected, actual),
                      examplesOnlyIn(actual, expected)));
        }
      }
    }
  }

  private boolean hasConverged(List<ChaosNode> nodes, boolean checksHealth) {
    for (ChaosNode node : nodes) {
      if (!node.isRunning()) {
        throw new ViolationException(node.name() + " has exited; see " + node.log());
      }
    }
    try {
      differences = compareReplicas(nodes);
      if (differences.isEmpty()) {
        differences = compareWithHistory(nodes.getFirst());
      }
      for (ChaosNode node : nodes) {
        if (differences.isEmpty()) {
          differences = compareLiveResult(node);
        }
        if (differences.isEmpty() && checksHealth) {
          differences = healthProblems(node);
        }
      }
    } catch (ClientException | IOException failure) {
      differences = List.of("a request failed: " + failure.getMessage());
    }
    if (++polls % POLLS_PER_REPORT == 0 && !differences.isEmpty()) {
      progress.accept("still waiting: " + String.join("; ", differences));
    }
    return differences.isEmpty();
  }

  /// Returns the first difference, so that the large tables are read only when the rest is equal.
  private static List<String> compareReplicas(List<ChaosNode> nodes) {
    var queries = new ArrayList<String>();
    queries.add(TABLES);
    queries.add("SELECT name, tbl_name FROM sqlite_schema WHERE name GLOB 'by_body_*'");
    queries.add("SELECT (SELECT count(*) FROM ledger), (SELECT count(*) FROM ticket)");
    for (String table : nodes.getFirst().column(TABLES)) {
      String columns = "SELECT name FROM pragma_table_info('" + table + "') ORDER BY name";
      queries.add(columns);
      queries.add(
          "SELECT " + String.join(", ", nodes.getFirst().column(columns)) + " FROM " + table);
    }
    // An orphan's `since` is the time at which each node found it, so it may differ.
    queries.add(
        "SELECT kind, table_name, key, columns, value, other_table, other_key, pk, other_pk,"
            + " iif(kind = 'reference', '', since) FROM verdigris_conflicts");
    for (String sql : queries) {
      Set<String> expected = rows(nodes.getFirst(), sql);
      for (ChaosNode node : nodes.subList(1, nodes.size())) {
        Set<String> actual = rows(node, sql);
        if (!actual.equals(expected)) {
          return List.of(
              sql.strip(),
              "only on " + nodes.getFirst().name() + ": " + examplesOnlyIn(expected, actual),
              "only on " + node.name() + ": " + examplesOnlyIn(actual, expected));
        }
      }
    }
    return List.of();
  }

  private static Set<String> rows(ChaosNode node, String sql) {
    return node.query(sql).stream()
        .map(row -> row.stream().map(ConvergenceCheck::text).toList().toString())
        .collect(Collectors.toSet());
  }

  private static String text(@Nullable Object value) {
    return value instanceof byte[] blob ? HexFormat.of().formatHex(blob) : String.valueOf(value);
  }

  private static String examplesOnlyIn(Set<String> rows, Set<String> others) {
    var difference = new TreeSet<>(rows);
    difference.removeAll(others);
    return History.examples(difference);
  }

  private List<String> compareWithHistory(ChaosNode node) {
    NoteNames note = ChaosSchema.noteNames(node);
    if (note == null) {
      return List.of("the renamed table or its column is missing");
    }
    Function<String, Set<String>> tokens = sql -> new HashSet<>(node.column(sql));
    var found = new ArrayList<String>();
    found.addAll(history.compare(Tokens.LEDGER, tokens.apply("SELECT token FROM ledger")));
    found.addAll(history.compare(Tokens.GENERATED_KEYS, tokens.apply("SELECT token FROM ticket")));
    found.addAll(
        history.compare(
            Tokens.RENAMED, tokens.apply("SELECT " + note.column() + " FROM " + note.table())));
    Set<String> partial = tokens.apply(ChaosSchema.PARTIAL_TRANSACTIONS);
    if (!partial.isEmpty()) {
      found.add("transactions are incomplete: " + History.examples(partial));
    }
    Set<String> balances = tokens.apply("SELECT amount FROM balance");
    for (int id = 0; id < ChaosSchema.BALANCES; id++) {
      if (!balances.contains(ChaosSchema.balance(id, 1))) {
        found.add("balance " + id + " has lost its original value on all nodes");
      }
    }
    return found;
  }

  private List<String> compareLiveResult(ChaosNode node) {
    LiveResult live = liveResults.get(node);
    if (live == null || live.hasFailed()) {
      unsubscribe(node);
      live = new LiveResult(node);
      liveResults.put(node, live);
    }
    List<String> expected =
        node.query(ChaosSchema.LIVE_QUERY).stream().map(String::valueOf).sorted().toList();
    List<String> actual = live.rows();
    return actual.equals(expected)
        ? List.of()
        : List.of("the live query on " + node.name() + " has " + actual + ", not " + expected);
  }

  private static List<String> healthProblems(ChaosNode node) throws IOException {
    var request =
        (HttpURLConnection) node.client().node().resolve("/v1/health").toURL().openConnection();
    request.setReadTimeout(HEALTH_TIMEOUT_MILLIS);
    boolean isOk = request.getResponseCode() == HttpURLConnection.HTTP_OK;
    try (InputStream in = isOk ? request.getInputStream() : request.getErrorStream()) {
      String body = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return isOk && body.contains("\"problems\":[]")
          ? List.of()
          : List.of(node.name() + " reports " + body);
    }
  }

  /// Closes the live query of a node that is gone.
  void unsubscribe(ChaosNode node) {
    LiveResult live = liveResults.remove(node);
    if (live != null) {
      live.close();
    }
  }

  @Override
  public void close() {
    liveResults.values().forEach(LiveResult::close);
  }
}
