package dev.verdigris.importer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.SqlValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Replays scenarios recorded from cr-sqlite and compares the results: the rows, which merges
/// changed a row, and the contents of `crsql_changes`.
@Tag("long")
class CrsqliteVectorsTest {
  /// The scenarios in which Verdigris differs on purpose, by reason. These must differ and all
  /// others must match. With an external scenario set, any scenario in the same categories may
  /// differ.
  private static final Map<String, Set<String>> DEVIATIONS =
      Map.of(
          "a reinsertion merged over a live row shows defaults instead of the old values",
          Set.of(
              "0254-crafted-changes",
              "0256-crafted-changes",
              "0265-crafted-changes",
              "0269-crafted-changes",
              "0277-crafted-changes",
              "0280-crafted-changes",
              "0284-crafted-changes"),
          "the causal length wins if a sentinel's column version contradicts it",
          Set.of(
              "0501-inconsistent-records",
              "0503-inconsistent-records",
              "0504-inconsistent-records",
              "0510-inconsistent-records"),
          "deletions made while a table is altered are replicated instead of lost",
          Set.of("0341-alter", "0357-alter", "0358-alter", "0366-alter", "0371-alter"),
          "recursive triggers are always enabled, so REPLACE always records a deletion first",
          Set.of(
              "0393-recursive-triggers-off",
              "0398-recursive-triggers-off",
              "0402-recursive-triggers-off"),
          "concurrent writes are compared by original value, not after conversion to the local"
              + " column type",
          Set.of(
              "0243-equal-version-ties",
              "0244-equal-version-ties",
              "0251-equal-version-ties",
              "0295-merge-errors",
              "0299-merge-errors",
              "0300-merge-errors"),
          "a remote value that violates a CHECK constraint is merged and listed as a conflict",
          Set.of(
              "0286-merge-errors", "0287-merge-errors", "0288-merge-errors", "0290-merge-errors"),
          "a NULL for a NOT NULL column is accepted and shown as the default",
          Set.of("0293-merge-errors", "0296-merge-errors", "0297-merge-errors", "0339-alter"));

  /// The compared fields: `[table, pk, cid, val, col_version, db_version, site, cl]`.
  private static final int CLOCK_FIELDS = 8;

  /// The kinds of clock difference in each scenario whose rows match. `crsqlite-clocks.txt` gives
  /// the reasons.
  private final Map<String, Set<String>> clocksDiffer = new TreeMap<>();

  private final Map<VectorNode.InitialState, byte[]> initialImages = new HashMap<>();

  @Test
  void rowsAndClocksMatchCrsqlite() throws IOException {
    boolean isBundledSet = System.getProperty("verdigris.vectors") == null;
    Set<String> listed =
        DEVIATIONS.values().stream()
            .flatMap(Set::stream)
            .collect(Collectors.toCollection(TreeSet::new));
    Set<String> categories =
        listed.stream().map(CrsqliteVectorsTest::category).collect(Collectors.toSet());
    var differing = new TreeMap<String, String>();
    int total = 0;
    for (Map.Entry<String, byte[]> file : VectorFiles.read().entrySet()) {
      if (file.getKey().matches("\\d{4}-.*\\.json")) {
        total++;
        var clocks = new TreeSet<String>();
        String difference = replay(Json.object(file.getValue()), clocks);
        if (difference != null) {
          differing.put(file.getKey().replace(".json", ""), difference);
        } else if (!clocks.isEmpty()) {
          clocksDiffer.put(file.getKey().substring(0, 4), clocks);
        }
      }
    }
    var failed = new TreeMap<>(differing);
    failed
        .keySet()
        .removeIf(scenario ->
            isBundledSet ? listed.contains(scenario) : categories.contains(category(scenario)));
    System.out.println(
        total
            + " scenarios, "
            + (total - differing.size())
            + " equal, "
            + (differing.size() - failed.size())
            + " listed deviations, "
            + failed.size()
            + " failed; clocks differ in "
            + clocksDiffer.size()
            + " of the equal ones");
    assertThat(failed).isEmpty();
    assertThat(total).isPositive();
    if (isBundledSet) {
      assertThat(total).isEqualTo(512);
      assertThat(differing.keySet()).isEqualTo(listed);
      assertThat(clocksDiffer).isEqualTo(listedClocks());
    } else {
      differing.forEach((scenario, detail) -> System.out.println(scenario + ": " + detail));
    }
  }

  /// Returns the category of a scenario name such as `0254-crafted-changes`.
  private static String category(String scenario) {
    return scenario.substring(scenario.indexOf('-') + 1);
  }

  private static Map<String, Set<String>> listedClocks() throws IOException {
    var listed = new TreeMap<String, Set<String>>();
    try (InputStream list = CrsqliteVectorsTest.class.getResourceAsStream("/crsqlite-clocks.txt")) {
      for (String line :
          new String(Objects.requireNonNull(list).readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .toList()) {
        String[] words = line.split(" ", -1);
        if (!line.startsWith("#") && words.length > 1) {
          Arrays.stream(words)
              .skip(1)
              .forEach(
                  scenario -> listed.computeIfAbsent(scenario, _ -> new TreeSet<>()).add(words[0]));
        }
      }
    }
    return listed;
  }

  /// Replays a scenario and returns its first row difference, or null.
  ///
  /// @param clocks receives the kinds of clock difference
  private @Nullable String replay(Map<String, Object> scenario, Set<String> clocks) {
    var nodes = new ArrayList<VectorNode>();
    try {
      boolean recursive =
          Boolean.TRUE.equals(Json.map(scenario.get("config")).get("recursive_triggers"));
      for (String site : Json.strings(scenario.get("sites"))) {
        var initialState =
            new VectorNode.InitialState(
                ActorId.parse(site),
                recursive,
                Json.strings(scenario.get("schema")),
                Json.strings(scenario.get("crrs")));
        nodes.add(
            new VectorNode(
                initialState,
                initialImages.computeIfAbsent(initialState, VectorNode.InitialState::image)));
      }
      for (Object op : Json.list(scenario.get("ops"))) {
        replay(Json.map(op), nodes, clocks);
      }
      List<Object> expected = Json.list(scenario.get("expected"));
      for (int i = 0; i < nodes.size(); i++) {
        clocks.addAll(
            compareClocks(
                Json.list(Json.map(expected.get(i)).get("changes")), nodes.get(i).clocks()));
      }
      return compare(expected, nodes);
    } catch (RuntimeException e) {
      return e.toString();
    } finally {
      nodes.forEach(VectorNode::close);
    }
  }

  private static void replay(
      Map<String, Object> op, List<VectorNode> nodes, Set<String> differences) {
    VectorNode node = nodes.get((int) Json.number(op.get("node")));
    switch (Json.string(op.get("op"))) {
      case "tx" -> {
        boolean ok = node.transact(Json.list(op.get("sql")));
        if (ok != Boolean.TRUE.equals(Json.map(op.get("expect")).get("ok"))) {
          throw new IllegalStateException("unexpected transaction outcome: " + op);
        }
      }
      case "merge" -> {
        if (!changesAtLeastRecordedRows(op, node)) {
          differences.add("impact");
        }
      }
      case "alter" -> node.alter(Json.string(op.get("table")), Json.list(op.get("sql")));
      case "set_db_version" -> {} // affects only the version vector
      default -> throw new IllegalArgumentException("unknown step: " + op);
    }
  }

  /// Merges changes and returns whether at least as many changed a row as recorded. More may do so,
  /// because Verdigris also counts a row when only the author of an equal value changes.
  private static boolean changesAtLeastRecordedRows(Map<String, Object> op, VectorNode node) {
    boolean atomic = "one".equals(op.get("mode"));
    int changed = node.merge(Json.list(op.get("changes")), atomic);
    Object impact = Json.map(op.get("expect")).get("impact");
    long recorded =
        impact == null ? 0 : Json.list(impact).stream().filter(Long.valueOf(1)::equals).count();
    return changed >= (atomic ? Math.min(recorded, 1) : recorded);
  }

  private static @Nullable String compare(List<Object> expected, List<VectorNode> nodes) {
    for (int i = 0; i < nodes.size(); i++) {
      for (Map.Entry<String, Object> table :
          Json.map(Json.map(expected.get(i)).get("tables")).entrySet()) {
        List<String> columns = Json.strings(Json.map(table.getValue()).get("columns"));
        List<String> expectedRows =
            Json.list(Json.map(table.getValue()).get("rows")).stream()
                .map(row -> format(Json.list(row).stream().map(VectorValues::of).toList()))
                .sorted()
                .toList();
        List<String> found =
            nodes.get(i).rows(table.getKey(), columns).stream()
                .map(CrsqliteVectorsTest::format)
                .sorted()
                .toList();
        if (!expectedRows.equals(found)) {
          return "node "
              + i
              + ", table "
              + table.getKey()
              + ": expected "
              + expectedRows
              + ", found "
              + found;
        }
      }
    }
    return null;
  }

  /// Returns the kinds of difference between two sets of clocks.
  ///
  /// @param recorded the recorded changes, whose sequence numbers and timestamps are ignored
  private static Set<String> compareClocks(List<Object> recorded, List<List<SqlValue>> found) {
    var expectedRows = new HashMap<List<SqlValue>, List<SqlValue>>();
    for (Object json : recorded) {
      List<SqlValue> change =
          Json.list(json).stream().limit(CLOCK_FIELDS).map(VectorValues::of).toList();
      expectedRows.put(change.subList(0, 3), change);
    }
    var differences = new TreeSet<String>();
    for (List<SqlValue> change : found) {
      List<SqlValue> other = expectedRows.remove(change.subList(0, 3));
      if (other == null) {
        boolean isFirstInsert =
            change.get(2).equals(SqlValue.of("-1"))
                && change.get(CLOCK_FIELDS - 1).equals(SqlValue.of(1));
        differences.add(isFirstInsert ? "birth" : "clock");
      } else if (!other.equals(change)) {
        boolean sameValue = other.get(3).equals(change.get(3));
        boolean sameClock =
            other.get(4).equals(change.get(4)) && other.get(7).equals(change.get(7));
        differences.add(!sameClock ? "clock" : sameValue ? "stamp" : "value");
      }
    }
    if (!expectedRows.isEmpty()) {
      differences.add("clock");
    }
    return differences;
  }

  private static String format(List<SqlValue> row) {
    return row.stream().map(SqlValue::toString).collect(Collectors.joining(", ", "(", ")"));
  }
}
