package dev.verdigris.sim;

import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.MalformedMessage;
import dev.verdigris.model.SqlValue;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// The rules by which nodes that part end with the same tables, rows and conflicts, each with a way
/// to break it.
enum RuleOfTables {
  /// Without it two nodes give one key to two rows, as with SQLite's own: the greatest, plus one.
  NODES_PICK_KEYS_THAT_NO_OTHER_PICKS(
      "members that are lost",
      () ->
          clients(
              sql ->
                  sql.replace(
                      "member (entry, email, login) VALUES (",
                      "member (id, entry, email, login) VALUES ("
                          + "(SELECT ifnull(max(id), 0) + 1 FROM member), "))),

  WHO_WROTE_A_UNIQUE_VALUE_FIRST_HAS_IT("verdigris_conflicts", () -> Bugs.FORGOTTEN_TIMES),

  /// Without it the row goes that has lost.
  A_ROW_WAITS_FOR_ITS_UNIQUE_VALUE(
      "members that are lost",
      () ->
          clients(
              sql -> sql.replace("TEXT UNIQUE, login", "TEXT UNIQUE ON CONFLICT IGNORE, login"))),

  /// Without it a node takes what a row shows for what was written to it.
  WHAT_A_WAITING_ROW_IS_TOLD_IS_KEPT(
      changes ->
          changes.stream()
              .map(
                  change ->
                      change.table().equals("member")
                              && change.column().equals("email")
                              && change.key().hashCode() % 2 == 0
                          ? with(change, SqlValue.NULL)
                          : change)
              .toList()),

  /// Without it they stay where the parent was deleted without knowing of them.
  ROWS_OF_A_DELETED_PARENT_GO_AS_THE_SCHEMA_SAYS(
      without(change -> change.table().equals("pet") && change.causalLength() % 2 == 0)),

  A_TABLE_IS_ON_ALL_NODES(without(RuleOfTables::isOfSchema)),

  /// Without it each node keeps its own.
  OF_TWO_DEFINITIONS_THE_SAME_ONE_WINS(
      changes ->
          changes.stream()
              .map(
                  change ->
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

  /// Without it nodes that hear of a drop late, or of a definition again, have the table.
  A_DROP_IS_REMEMBERED(
      without(
          change ->
              isOfSchema(change)
                  && change.column().equals("definition")
                  && change.value().equals(SqlValue.NULL))),

  /// Without it a table of the same name begins with the rows of the one before, and one that is
  /// renamed leaves its own behind.
  THE_ROWS_OF_A_DROPPED_TABLE_ARE_DELETED(
      without(change -> change.table().startsWith("made") && change.causalLength() % 2 == 0)),

  /// Without it they are lost.
  ROWS_WAIT_FOR_THEIR_TABLE("as gone instead", RuleOfTables::impatience);

  /// What is said when the rule is broken, as a pattern.
  final String symptom;

  private final Supplier<BugInjection> bug;

  RuleOfTables(String symptom, Supplier<BugInjection> bug) {
    this.symptom = symptom;
    this.bug = bug;
  }

  /// One node merges something else, and has other rows or tables in the end.
  RuleOfTables(UnaryOperator<List<Change>> merged) {
    this("hold the same versions but|as gone instead", () -> merging(merged));
  }

  BugInjection broken() {
    return bug.get();
  }

  /// All clients say something else.
  private static BugInjection clients(UnaryOperator<String> said) {
    return new BugInjection() {
      @Override
      public List<Workload.Sql> sent(int host, List<Workload.Sql> statements) {
        return statements.stream()
            .map(sql -> new Workload.Sql(said.apply(sql.text()), sql.values()))
            .toList();
      }
    };
  }

  /// One node merges something else.
  private static BugInjection merging(UnaryOperator<List<Change>> merged) {
    return new BugInjection() {
      @Override
      public List<Changeset> applied(int host, List<Changeset> batch) {
        return host != 1
            ? batch
            : batch.stream()
                .<Changeset>map(
                    changeset ->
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

  /// One node has no room for rows of tables that it has not heard of.
  private static BugInjection impatience() {
    var known = new TreeSet<String>();
    return merging(
        changes -> {
          changes.stream()
              .filter(RuleOfTables::isOfSchema)
              .forEach(
                  change -> {
                    try {
                      known.add(change.key().unpack().getFirst().toString());
                    } catch (MalformedMessage e) {
                      throw new IllegalStateException(e);
                    }
                  });
          return changes.stream()
              .filter(
                  change ->
                      !change.table().equals("journal")
                          || known.stream().anyMatch(table -> table.contains("journal")))
              .toList();
        });
  }
}
