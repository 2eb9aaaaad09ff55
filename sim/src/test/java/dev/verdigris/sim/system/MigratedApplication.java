package dev.verdigris.sim.system;

import dev.verdigris.sim.Endpoint;
import dev.verdigris.sim.RareState;
import dev.verdigris.sim.system.TableVersion.Column;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An application with a history of migrations. At its start on a host, it runs those that the replicated table
/// `migrations` does not list there, which on a new host can be all of them. It then writes its table.
///
/// Like a real one, it fails instead of writing if the host's table is not what that list says.
final class MigratedApplication {
  private static final int MIGRATIONS_MAX = 7;
  private static final int KEYS = 8;
  static final int FIRST_PHONE = 5_550_100;
  private static final int PHONES = 7;
  private static final String FOREIGN_KEYS_OFF = "PRAGMA foreign_keys = OFF";
  private static final String CREATE_LIST =
      "CREATE TABLE IF NOT EXISTS migrations (number INTEGER PRIMARY KEY NOT NULL)";

  /// How a tool sends the statements of the pending migrations.
  enum Batching {
    ONE_TRANSACTION,
    TRANSACTION_PER_MIGRATION,
    TRANSACTION_PER_STATEMENT
  }

  /// One host's run of a migration.
  ///
  /// @param isComplete false if a later statement has failed
  /// @param hasCopied false if it has failed before it has copied any row, or while it copied them back
  private record Run(Write last, boolean isComplete, boolean hasCopied) {
    boolean leavesTable() {
      return isComplete && last.mustSurvive();
    }
  }

  /// Two transactions of a rebuild, between which no table has the name.
  ///
  /// @param keys those of the rows that the rebuild has found
  private record Vacancy(Migration rebuild, Write begin, Write end, Set<String> keys) {}

  /// A rebuild's write of a placeholder to the copy of the table.
  ///
  /// @param creation see [TableVersion#creation]
  /// @param value what the placeholder stood for
  private record CopiedPlaceholder(Write write, int creation, String key, @Nullable String value) {}

  private final Clients clients;
  private final List<Migration> history;
  private final List<Batching> batchings;

  /// By [TableVersion#creation].
  private final Map<Integer, TableHistory> tables = new TreeMap<>();

  /// By the number of the migration.
  private final Map<Integer, List<Run>> runs = new TreeMap<>();

  /// The migration whose table a write has changed.
  private final Map<Write, Integer> versionOfWrite = new HashMap<>();

  /// The writes since the last settlement, which may be only on their own nodes.
  private final List<Write> unsettled = new ArrayList<>();

  /// The writes whose nodes have become new actors before the next settlement.
  private final Set<Write> ofReplacedDatabases = new HashSet<>();

  private final List<Vacancy> vacancies = new ArrayList<>();
  private final List<CopiedPlaceholder> copiedPlaceholders = new ArrayList<>();

  /// The vacancy that explains why the table is missing. A reseed resets the versions that have shown that.
  private @Nullable Vacancy unfilled;

  private final int pastMigrations;
  private int released;

  /// The last rebuild that may discard concurrent writes to the older table: one whose response had a notice, or
  /// whose statements were separate transactions.
  private int lastReplacement;

  /// @param past the migrations that have already been released
  MigratedApplication(Clients clients, List<Migration> past, RandomGenerator random) {
    this.clients = clients;
    history = new ArrayList<>(past);
    if (history.isEmpty()) {
      history.add(Migration.first(random.nextBoolean()));
    }
    released = history.size();
    pastMigrations = past.size();
    while (history.size() < MIGRATIONS_MAX) {
      history.add(history.getLast().next(random));
    }
    List<Batching> all = List.of(Batching.values());
    batchings = random.nextBoolean() ? all : List.of(Choices.anyOf(all, random));
  }

  /// Records the migrations and rows with which these hosts have started.
  void recordPast(Endpoint node, Rows rows, List<Integer> hosts) {
    Write write = clients.writes.addWithoutToken(node, hosts);
    IntStream.rangeClosed(1, released)
        .forEach(each -> runs.put(each, new ArrayList<>(List.of(new Run(write, true, true)))));
    versionOfWrite.put(write, released);
    historyOf(tableOf(released)).record(write, Rows.none(), rows, List.of());
  }

  void releaseNextMigration() {
    released = Math.min(released + 1, history.size());
  }

  /// Runs the pending migrations on a host.
  void start(Endpoint node, RandomGenerator random) {
    Batching batching = Choices.anyOf(batchings, random);
    int applied = appliedOn(node);
    if (applied >= released || !hasTableOf(applied, node)) {
      return;
    }
    if (applied == 0 && runs.size() > 1) {
      clients.cluster.reach(RareState.MIGRATIONS_REPLAYED);
    }
    if (applied > 0) {
      removeVacanciesFilledOn(node);
    }
    int size = batching == Batching.ONE_TRANSACTION ? released : 1;
    boolean succeeded = true;
    for (int done = applied; succeeded && done < released; done += size) {
      succeeded = run(node, history.subList(done, Math.min(done + size, released)), batching);
    }
  }

  private boolean run(Endpoint node, List<Migration> migrations, Batching batching) {
    int from = migrations.getFirst().number() - 1;
    Rows before = from == 0 ? Rows.none() : read(node, tableOf(from));
    List<String> placeholderKeys = node.texts(conflictsQuery(from));
    var statements = new ArrayList<>(List.of(CREATE_LIST));
    for (Migration migration : migrations) {
      statements.addAll(migration.statements());
      statements.add("INSERT OR IGNORE INTO migrations VALUES (" + migration.number() + ")");
    }
    boolean isSplit = batching == Batching.TRANSACTION_PER_STATEMENT;
    Write last = null;
    boolean mayDiscard = isSplit;
    boolean succeeded = true;
    boolean hasCopied = false;
    boolean hasTable = true;
    for (List<String> transaction :
        isSplit ? statements.stream().map(List::of).toList() : List.of(statements)) {
      Clients.Result result =
          clients.execute(
              node, Stream.concat(Stream.of(FOREIGN_KEYS_OFF), transaction.stream()).toList());
      succeeded = result.response().error() == null;
      if (transaction.stream().anyMatch(each -> each.contains(" SELECT "))) {
        hasCopied = succeeded;
      }
      if (!succeeded) {
        break; // For example, a part of another host's run has arrived.
      }
      boolean hadTable = hasTable;
      hasTable = !node.texts(migrations.getLast().result().describingQuery()).isEmpty();
      if (migrations.getLast().isRebuild()
          && hasTable
          && !hadTable
          && last != null
          && result.write() != null) {
        vacancies.add(
            new Vacancy(migrations.getLast(), last, result.write(), before.byKey().keySet()));
      }
      last = result.write() == null ? last : result.write();
      mayDiscard |= !result.response().notices().isEmpty();
    }
    if (last != null) {
      record(new Run(last, succeeded, hasCopied), migrations, before, mayDiscard, placeholderKeys);
    }
    return succeeded;
  }

  private String conflictsQuery(int version) {
    return version == 0 || !isUnique(tableOf(version).columns().get(Migration.PHONE))
        ? "SELECT 1 WHERE false"
        : "SELECT key FROM verdigris_conflicts WHERE table_name = '%s'"
            .formatted(tableOf(version).name());
  }

  private void record(
      Run run,
      List<Migration> migrations,
      Rows before,
      boolean mayDiscard,
      List<String> placeholderKeys) {
    for (Migration migration : migrations) {
      List<Run> earlier = runs.computeIfAbsent(migration.number(), _ -> new ArrayList<>());
      if (migration.isRebuild()) {
        lastReplacement = Math.max(lastReplacement, mayDiscard ? migration.number() : 0);
        reachIf(!earlier.isEmpty(), RareState.REBUILD_REPEATED);
        reachIf(!placeholderKeys.isEmpty(), RareState.PLACEHOLDER_REBUILT);
      }
      earlier.add(run);
    }
    Migration last = migrations.getLast();
    boolean keepsRows = last.result().creation() < migrations.getFirst().number();
    if (mayDiscard
        && keepsRows
        && run.hasCopied
        && migrations.stream().anyMatch(Migration::isRebuild)) {
      versionOfWrite.put(run.last, last.number());
      historyOf(last.result()).recordCopy(run.last, before);
      for (String key : placeholderKeys) {
        copiedPlaceholders.add(
            new CopiedPlaceholder(
                run.last, last.result().creation(), key, before.row(key).get("phone")));
      }
    }
  }

  private void reachIf(boolean isReached, RareState state) {
    if (isReached) {
      clients.cluster.reach(state);
    }
  }

  void write(Endpoint node, RandomGenerator random) {
    int version = appliedOn(node);
    if (version == 0 || !hasTableOf(version, node)) {
      return;
    }
    TableVersion table = tableOf(version);
    Rows before = read(node, table);
    Write write = clients.execute(node, List.of(statement(table, before, random))).write();
    if (write != null) {
      versionOfWrite.put(write, version);
      unsettled.add(write);
      historyOf(table).record(write, before, read(node, table), List.of());
    }
  }

  private String statement(TableVersion table, Rows rows, RandomGenerator random) {
    int key = random.nextInt(KEYS);
    String value = "'" + clients.newValue() + "'";
    if (!rows.byKey().containsKey("" + key)) {
      List<String> values = new ArrayList<>(table.columns().stream().map(_ -> value).toList());
      values.set(Migration.PHONE, "" + (FIRST_PHONE + random.nextInt(PHONES)));
      return "INSERT INTO %s (%s) VALUES (%d, %s)"
          .formatted(table.name(), table.columnList(), key, String.join(", ", values));
    }
    Column column = Choices.anyOf(table.columns(), random);
    return column.identity().equals("phone")
        ? "DELETE FROM %s WHERE id = %d".formatted(table.name(), key)
        : "UPDATE %s SET %s = %s WHERE id = %d".formatted(table.name(), column.name(), value, key);
  }

  /// Checks the table of a settled node. A migration may leave anything if each of its runs has failed in the middle, or may be lost with a disk.
  void judge(Endpoint node) {
    unsettled.stream()
        .filter(each -> each.origin.hasEndedActor())
        .forEach(ofReplacedDatabases::add);
    unsettled.clear();
    if (runs.isEmpty()
        || !runs.values().stream().allMatch(each -> each.stream().anyMatch(Run::leavesTable))) {
      return;
    }
    int version = runs.keySet().stream().mapToInt(each -> each).max().orElseThrow();
    TableVersion table = tableOf(version);
    if (!node.texts(table.describingQuery()).isEmpty()) {
      removeVacanciesFilledOn(node);
      unfilled = null;
    } else {
      unfilled =
          vacancies.stream()
              .filter(each -> explainsMissingTable(each, table, node))
              .findFirst()
              .orElse(null);
    }
    if (unfilled != null) {
      return;
    }
    if (!hasTableOf(version, node)) {
      throw new Violation(
          Violation.Rule.TABLES_SURVIVE,
          "%s has the columns %s in %s instead of %s, and the tables %s"
              .formatted(
                  node,
                  node.texts(table.describingQuery()),
                  table.name(),
                  table.description(),
                  node.texts(
                      "SELECT name FROM sqlite_schema WHERE type = 'table' AND name LIKE '%people%'"
                          + " AND name NOT LIKE '%vg%'")));
    }
    Rows shown = read(node, table);
    List<String> placeholderKeys = node.texts(placeholdersQuery(table));
    Optional<String> contradiction =
        historyOf(table)
            .findContradiction(
                shown,
                identities(table),
                cell ->
                    isRequired(cell, shown, table)
                        && !(placeholderKeys.contains(cell.key())
                            && mayHaveLostToPlaceholder(cell, table)),
                clients.discarded);
    if (contradiction.isPresent()) {
      throw new Violation(Violation.Rule.TABLES_SURVIVE, "on " + node + ", " + contradiction.get());
    }
  }

  /// Returns whether a disk has taken along the statement that gives a rebuilt table its name back, while the one
  /// that has taken the name away remains. The statements that are left of that client then leave no table.
  ///
  /// Later migrations that other hosts have run concurrently do not bring it back, unless they create it again.
  private boolean explainsMissingTable(Vacancy vacancy, TableVersion table, Endpoint node) {
    int number = vacancy.rebuild.number();
    return table.creation() < number
        && (vacancy.equals(unfilled) || hasLostEnd(vacancy, node))
        && (hasCopy(vacancy, node) || number <= pastMigrations); // Release 0.7.0 drops the copy.
  }

  private static boolean hasLostEnd(Vacancy vacancy, Endpoint node) {
    return isStored(vacancy.begin, node)
        && !vacancy.end.mustSurvive()
        && !isStored(vacancy.end, node);
  }

  /// Call it when a node shows the table. A lost end of a rebuild then excuses no later loss.
  private void removeVacanciesFilledOn(Endpoint node) {
    vacancies.removeIf(each -> isStored(each.begin, node) && !isStored(each.end, node));
  }

  /// Returns whether the rows are still there under a temporary name, so that a client can complete the rebuild.
  private boolean hasCopy(Vacancy vacancy, Endpoint node) {
    TableVersion table = vacancy.rebuild.result();
    List<String> required = vacancy.keys.stream().filter(historyOf(table)::mustHaveRow).toList();
    return Stream.of("new_", "old_", "backup_")
        .map(prefix -> table.renamed(prefix + table.name()))
        .filter(copy -> !node.texts(copy.describingQuery()).isEmpty())
        .anyMatch(copy -> node.texts("SELECT id FROM " + copy.name()).containsAll(required));
  }

  private static boolean isStored(Write write, Endpoint node) {
    return write.token != null && node.hasStored(write.token);
  }

  private boolean isRequired(TableHistory.CellWrite cell, Rows shown, TableVersion table) {
    return cell.write().mustSurvive()
        && versionOfWrite.getOrDefault(cell.write(), 0) >= lastReplacement
        && !(shown.byKey().containsKey(cell.key()) && isListedAsLost(cell, table));
  }

  /// Returns the query for the keys of the rows whose stored `phone` is a placeholder.
  private static String placeholdersQuery(TableVersion table) {
    return !isUnique(table.columns().get(Migration.PHONE))
        ? "SELECT 1 WHERE false"
        : "SELECT id FROM %1$s WHERE %2$s GLOB '-[0-9]*' OR %2$s GLOB '* (conflict *)'"
            .formatted(table.name(), Rows.writtenValue(table.name(), "phone"));
  }

  /// A copied placeholder is an ordinary write, which can win against any that has not replaced it.
  private boolean mayHaveLostToPlaceholder(TableHistory.CellWrite cell, TableVersion table) {
    return cell.column().equals("phone")
        && copiedPlaceholders.stream()
            .filter(copied -> copied.creation == table.creation() && copied.key.equals(cell.key()))
            .filter(copied -> clients.discarded.hasLostInRebuild(copied.key, copied.value))
            .anyMatch(copied -> !cell.replaced().get(copied.write.id));
  }

  /// A rebuild may lose a listed value of a row that it keeps: one for which a placeholder stood, or one whose
  /// write has crossed the move of a split table. A row whose deletion has crossed it returns with the moved values.
  /// Only the writer lists such a write, so it is missing if the writer has replaced its database first.
  /// No node keeps a write that was overwritten, so the entry of the later write stands for it.
  private boolean isListedAsLost(TableHistory.CellWrite cell, TableVersion table) {
    boolean isListed = clients.discarded.hasLostInRebuild(cell.key(), cell.value());
    return hasSplitTable()
        ? isListed
            || clients.discarded.hasLostInRebuild(cell.key(), null)
            || historyOf(table).replacementsOf(cell).stream()
                .anyMatch(later -> clients.discarded.hasLostInRebuild(later.key(), later.value()))
            || (!cell.isInsert() && ofReplacedDatabases.contains(cell.write()))
        : isListed && cell.column().equals("phone");
  }

  /// Returns whether a rebuild may have replaced the table on one host, and run in place on another.
  private boolean hasSplitTable() {
    return history.stream()
        .anyMatch(each ->
            each.isRebuild()
                && each.number() <= Math.max(lastReplacement, pastMigrations)
                && runs.getOrDefault(each.number(), List.of()).size() > 1);
  }

  private static int appliedOn(Endpoint node) {
    return node.query("SELECT 1 FROM sqlite_schema WHERE name = 'migrations'").isEmpty()
        ? 0
        : Integer.parseInt(
            node.texts("SELECT coalesce(max(number), 0) FROM migrations").getFirst());
  }

  private boolean hasTableOf(int version, Endpoint node) {
    return version == 0
        ? node.query(
                "SELECT 1 FROM sqlite_schema WHERE name GLOB '*people*' AND name NOT GLOB '*__vg*'"
                    + " AND type = 'table'")
            .isEmpty()
        : node.texts(tableOf(version).describingQuery()).equals(tableOf(version).description());
  }

  private TableVersion tableOf(int version) {
    return history.get(version - 1).result();
  }

  private TableHistory historyOf(TableVersion table) {
    List<String> columns =
        Stream.concat(
                Stream.of("name", "phone"),
                IntStream.rangeClosed(2, MIGRATIONS_MAX).mapToObj(number -> "c" + number))
            .toList();
    return tables.computeIfAbsent(table.creation(), _ -> new TableHistory("people", columns));
  }

  private static List<String> identities(TableVersion table) {
    return table.columns().stream().map(Column::identity).toList();
  }

  private static Rows read(Endpoint node, TableVersion table) {
    List<String> values = table.columns().stream().map(column -> valueOf(table, column)).toList();
    return Rows.read(
        node,
        "SELECT id, %s FROM %s".formatted(String.join(", ", values), table.name()),
        identities(table));
  }

  /// Returns the SQL for the value that a client has written, or NULL for a default or a placeholder.
  private static String valueOf(TableVersion table, Column column) {
    String value =
        isUnique(column) ? Rows.writtenValue(table.name(), column.name()) : column.name();
    return "iif(%1$s GLOB 'v*' OR %1$s GLOB '555010[0-9]', %1$s, NULL)".formatted(value);
  }

  private static boolean isUnique(Column column) {
    return column.constraints().contains("UNIQUE");
  }
}
