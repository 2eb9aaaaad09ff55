package dev.verdigris.sim;

import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.SqlValue;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The rules that make partitioned nodes converge on the same tables, rows and conflicts, each with
/// an injected bug that breaks it.
enum ReplicationRule {
  /// Without this rule, two nodes assign the same key to different rows, as SQLite's default of the
  /// maximum plus one does.
  GENERATED_KEYS_ARE_UNIQUE_ACROSS_NODES(
      "lost members",
      () ->
          rewritingSql(sql ->
              sql.replace(
                  "member (entry, email, login) VALUES (",
                  "member (id, entry, email, login) VALUES ("
                      + "(SELECT ifnull(max(id), 0) + 1 FROM member), "))),

  EARLIEST_WRITE_WINS_UNIQUE_VALUE("verdigris_conflicts", () -> Bugs.TIMESTAMPS_DISCARDED),

  /// Without this rule, the row that loses a `UNIQUE` conflict disappears.
  ROW_LOSING_UNIQUE_CONFLICT_IS_KEPT(
      "lost members",
      () ->
          rewritingSql(
              sql -> sql.replace("TEXT UNIQUE, login", "TEXT UNIQUE ON CONFLICT IGNORE, login"))),

  /// Without this rule, a node mistakes a row's placeholder for the value that was written.
  LOSING_ROW_KEEPS_ITS_WRITTEN_VALUE(changes ->
      changes.stream()
          .map(change ->
              change.table().equals("member")
                      && change.column().equals("email")
                      && change.key().hashCode() % 2 == 0
                  ? with(change, SqlValue.NULL)
                  : change)
          .toList()),

  /// Without this rule, child rows remain on a node that deleted their parent concurrently.
  ON_DELETE_ACTIONS_APPLY_TO_ORPHANS(
      without(change -> change.table().equals("pet") && change.causalLength() % 2 == 0)),

  TABLE_DEFINITIONS_REPLICATE(without(ReplicationRule::isOfSchema)),

  /// Without this rule, each node keeps its own definition.
  CONFLICTING_DEFINITIONS_CONVERGE(changes ->
      changes.stream()
          .map(change ->
              isOfSchema(change) && !change.isRow()
                  ? new Change(
                      change.table(),
                      change.key(),
                      change.column(),
                      change.value(),
                      1,
                      change.causalLength(),
                      change.seq())
                  : change)
          .toList()),

  /// Without this rule, a table survives on nodes that receive the drop late or the definition
  /// again.
  DROPPED_TABLE_STAYS_DROPPED(
      without(change ->
          isOfSchema(change)
              && change.column().equals("definition")
              && change.value().equals(SqlValue.NULL))),

  /// Without this rule, the rows of a dropped table keep their space on some nodes.
  THE_ROWS_OF_A_DROPPED_TABLE_ARE_DELETED(
      without(change -> change.table().startsWith("made") && change.causalLength() % 2 == 0)),

  /// Without this rule, a rename is a copy and a drop, which loses concurrent writes.
  LATE_WRITES_FOLLOW_RENAME(
      "writes lost in a rename",
      () ->
          rewritingSql(sql ->
              sql.replaceAll(
                  "(ALTER TABLE (ledger\\w+)) RENAME (note\\w+) TO (note\\w+)",
                  "$1 ADD $4 TEXT; UPDATE $2 SET $4 = $3; $1 DROP $3"))),
  /// Without this rule, a column that is dropped and added again is the same column.
  RECREATED_COLUMN_STARTS_EMPTY(
      "dropped values that reappeared",
      () ->
          rewritingSql(sql ->
              sql.replace("ALTER TABLE sketch DROP era", "SELECT 1")
                  .replace("ADD era INTEGER DEFAULT", "ALTER era SET DEFAULT"))),
  /// Without this rule, rows that arrive before their table are lost.
  ROWS_ARRIVING_BEFORE_TABLE_ARE_KEPT(
      "as absent instead", ReplicationRule::dropRowsOfUnknownTables);

  /// A regular expression for the failure message when the rule is broken.
  final String symptom;

  private final Supplier<BugInjection> bug;

  ReplicationRule(String symptom, Supplier<BugInjection> bug) {
    this.symptom = symptom;
    this.bug = bug;
  }

  /// Creates a rule whose bug alters the changes that one node merges, so that its rows or tables
  /// diverge.
  ReplicationRule(UnaryOperator<List<Change>> merged) {
    this(
        "have the same versions but|as absent instead|raised a false alarm", () -> merging(merged));
  }

  BugInjection broken() {
    return bug.get();
  }

  /// Rewrites the SQL of all clients. A statement without parameters may become several.
  private static BugInjection rewritingSql(UnaryOperator<String> rewrite) {
    return new BugInjection() {
      @Override
      public List<Workload.Sql> filterStatements(int host, List<Workload.Sql> statements) {
        return statements.stream()
            .flatMap(sql ->
                Stream.of(rewrite.apply(sql.text()).split("; "))
                    .map(text -> new Workload.Sql(text, sql.values())))
            .toList();
      }
    };
  }

  /// Rewrites the changes that one node merges.
  private static BugInjection merging(UnaryOperator<List<Change>> merged) {
    return new BugInjection() {
      @Override
      public List<Changeset> filterBatch(int host, List<Changeset> batch) {
        return host != 1
            ? batch
            : batch.stream()
                .<Changeset>map(changeset ->
                    changeset instanceof Changeset.Full full
                        ? new Changeset.Full(
                            full.actor(),
                            full.version(),
                            merged.apply(full.changes()),
                            full.seqs(),
                            full.lastSeq(),
                            full.timestamp())
                        : changeset)
                .toList();
      }
    };
  }

  private static UnaryOperator<List<Change>> without(Predicate<Change> lost) {
    return changes -> changes.stream().filter(lost.negate()).toList();
  }

  private static boolean isOfSchema(Change change) {
    return change.table().equals("__vg_schema");
  }

  private static Change with(Change change, SqlValue value) {
    return new Change(
        change.table(),
        change.key(),
        change.column(),
        value,
        change.columnVersion(),
        change.causalLength(),
        change.seq());
  }

  /// Makes one node drop the rows of tables whose definition it has not received.
  private static BugInjection dropRowsOfUnknownTables() {
    var known = new TreeSet<String>();
    return merging(changes -> {
      changes.stream()
          .filter(ReplicationRule::isOfSchema)
          .forEach(change -> {
            try {
              known.add(change.key().unpack().getFirst().toString());
            } catch (MalformedMessageException e) {
              throw new IllegalStateException(e);
            }
          });
      return changes.stream()
          .filter(change ->
              !change.table().equals("journal")
                  || known.stream().anyMatch(table -> table.contains("journal")))
          .toList();
    });
  }
}
