package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.conflicts.Conflict;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.schema.SchemaRefused.Code;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The tables that clients make, change and drop, on all nodes.
///
/// What they are stands in a replicated table of the engine's own, so it is merged, sent and kept
/// like all rows. A client's statement changes those rows, and the tables here, in its very
/// transaction; another node that merges the rows [follows][#follow]. Everything runs within the
/// transaction under way, with local writes noted.
public final class ClusterSchema {
  /// What followed statements are said to come from.
  private static final String ORIGIN = "the cluster's schema";

  private final Engine engine;
  private final Connection connection;
  private final ClusterTable rows;
  private final Predicate<String> isOfFiles;

  /// Tables that cannot be here what they are to be, and why.
  private final SortedMap<String, String> refused = new TreeMap<>();

  /// Those that one statement has asked for; it does so several times.
  private final Map<Pieces, Optional<TableDecomposer.Composed>> compositions = new HashMap<>();

  private final Map<TableDecomposer.Composed, ParsedSchema.Table> drawings = new HashMap<>();

  /// @param isOfFiles whether schema files are in charge of a table
  public ClusterSchema(Engine engine, Predicate<String> isOfFiles) {
    this.engine = engine;
    this.connection = engine.sql().connection();
    this.rows = new ClusterTable(engine);
    this.isOfFiles = isOfFiles;
  }

  /// Whether peers have changed the schema by what was merged.
  ///
  /// @param touched the names of the tables in which something changed
  public static boolean isTouched(Tables tables, Collection<String> touched) {
    return ClusterTable.isHeardOf(tables)
        && (!ClusterTable.isPresent(tables) || touched.contains(ClusterTable.NAME));
  }

  /// Makes the tables here what the cluster says. One that cannot be made so stays as it is, and
  /// is tried again the next time.
  ///
  /// @param filesToo whether schema files may have changed tables to which those of the cluster
  ///     refer
  public SchemaChange.Outcome follow(boolean filesToo) {
    if (!ClusterTable.isHeardOf(engine.tables())) {
      return SchemaChange.Outcome.of(List.of(), List.of());
    }
    boolean isNew = rows.make();
    ClusterParts parts = rows.parts();
    SortedMap<String, Map<SchemaElement.Id, ClusterTable.Followed>> before = rows.followed();
    Set<String> rivals = rivals(parts);
    Set<String> changedElsewhere =
        parts.tables().stream()
            .filter(
                table ->
                    !isOfFiles.test(table)
                        && (rivals.contains(table) || isDue(table, parts, before.get(table))))
            .collect(Collectors.toSet());
    // What is dropped goes first, as its name may be wanted again.
    List<String> due =
        parts.tables().stream()
            .filter(
                table ->
                    changedElsewhere.contains(table)
                        || !isOfFiles.test(table)
                            && (parts.refersToAny(table, changedElsewhere)
                                || filesToo && refersElsewhere(table, parts)))
            .sorted(Comparator.comparing(parts::isWanted))
            .toList();
    noteRefused(before);
    Set<String> couldNotBe = Set.copyOf(refused.keySet());
    var changed = new LinkedHashSet<String>();
    var overruled = new ArrayList<String>();
    for (String table : due) {
      overruled.addAll(follow(table, parts, before.get(table), changed));
    }
    // Those that refer to a table are made with the reference only if it can be here.
    Set<String> turned =
        Stream.concat(couldNotBe.stream(), refused.keySet().stream())
            .filter(table -> !couldNotBe.contains(table) || !refused.containsKey(table))
            .collect(Collectors.toSet());
    due.stream()
        .filter(table -> parts.refersToAny(table, turned))
        .forEach(table -> follow(table, parts, before.get(table), changed));
    refused.keySet().retainAll(due);
    if (isNew || !changed.isEmpty()) {
      engine.alterations().finish();
    }
    return new SchemaChange.Outcome(List.copyOf(changed), List.of(), Map.of(), refused, overruled);
  }

  /// Makes one table what the cluster says, or leaves it as it is.
  ///
  /// @param changed gets it if anything has changed
  /// @return the definitions that were overruled
  private List<String> follow(
      String table,
      ClusterParts parts,
      @Nullable Map<SchemaElement.Id, ClusterTable.Followed> before,
      Set<String> changed) {
    refused.remove(table);
    engine.savepoint(ORIGIN);
    try {
      freeNames(table, parts);
      if (settle(table, parts)) {
        changed.add(table);
      }
      if (parts.isLive(table) && !parts.isWanted(table)) {
        refused.put(
            table,
            "another node has made it in other capitals at the same"
                + " time: use that one. The rows of this one are kept out of sight");
      }
    } catch (SchemaRefused e) {
      engine.rollbackTo(ORIGIN);
      engine.schemaUndone();
      refused.put(table, e.problem());
    }
    engine.release(ORIGIN);
    return note(table, parts.of(table), before, refused.get(table));
  }

  private void noteRefused(Map<String, Map<SchemaElement.Id, ClusterTable.Followed>> followed) {
    followed.forEach(
        (table, parts) ->
            parts
                .values()
                .forEach(
                    part -> {
                      String reason = part.refused();
                      if (reason != null) {
                        refused.put(table, reason);
                      }
                    }));
  }

  /// Whether there is to be a table or an index here that is not, though nothing else has its
  /// name: it was made while another had that, which a client has dropped now.
  public boolean isBehind() {
    if (!ClusterTable.isPresent(engine.tables())) {
      return false;
    }
    Set<String> used = ParsedSchema.names(connection);
    ClusterParts parts = rows.parts();
    return parts.tables().stream()
        .filter(parts::isLive)
        .filter(table -> !isOfFiles.test(table))
        .anyMatch(
            table ->
                !used.contains(Name.of(table).folded())
                    || parts
                        .indexes(table)
                        .filter(index -> !used.contains(Name.of(index).folded()))
                        .anyMatch(index -> hasIndex(table, index, parts)));
  }

  /// Whether the table may not be what it is to be.
  private boolean isDue(
      String table,
      ClusterParts parts,
      @Nullable Map<SchemaElement.Id, ClusterTable.Followed> before) {
    if (before == null || parts.isWanted(table) && engine.tables().find(table) == null) {
      return true;
    }
    return before.values().stream().anyMatch(part -> part.refused() != null)
        || parts.of(table).values().stream()
            .map(ClusterTable.Stored::part)
            .anyMatch(
                part -> {
                  ClusterTable.Followed known = before.get(part.id());
                  return known == null || !Objects.equals(known.definition(), part.definition());
                });
  }

  /// The tables of which an index is not here, or that have a name, of their own or of an index,
  /// which another has as well: who has it here may have changed.
  private Set<String> rivals(ClusterParts parts) {
    Map<String, Map<String, String>> here = ParsedSchema.indexes(connection);
    var rivals = new HashSet<>(parts.rivals());
    parts.tables().stream()
        .filter(parts::isLive)
        .filter(
            table ->
                !here.getOrDefault(table, Map.of())
                    .keySet()
                    .containsAll(parts.indexes(table).toList()))
        .forEach(rivals::add);
    return rivals;
  }

  /// @return whether anything has changed
  /// @throws SchemaRefused if it is not possible; what was done must be undone
  private boolean settle(String table, ClusterParts parts) {
    TableDecomposer.Composed wanted = composed(table, parts);
    if (wanted != null) {
      return SchemaChange.follow(
          engine, SchemaText.all(ORIGIN, keepable(wanted.statements(), parts)));
    }
    boolean isThere = engine.tables().find(table) != null;
    if (isThere) {
      SchemaChange.drop(engine, table);
    }
    return isThere;
  }

  /// Has other tables drop indexes whose names the table or one of its own is to have. They are
  /// to do so anyway, but their turn may come later.
  private void freeNames(String table, ClusterParts parts) {
    if (!parts.isWanted(table)) {
      return;
    }
    for (String other : parts.tables()) {
      if (other.equals(table) || isOfFiles.test(other)) {
        continue;
      }
      List<String> free =
          parts.of(other).keySet().stream()
              .filter(part -> part.kind() == SchemaElement.Kind.INDEX)
              .map(SchemaElement.Id::name)
              .filter(index -> parts.names(table).anyMatch(Name.of(index)::is))
              .filter(index -> !hasIndex(other, index, parts))
              .toList();
      if (!free.isEmpty()) {
        SchemaChange.dropIndexes(engine, other, free);
      }
    }
  }

  private boolean hasIndex(String table, String index, ClusterParts parts) {
    TableDecomposer.Composed wanted = composed(table, parts);
    return wanted != null && drawn(wanted).indexes().containsKey(index);
  }

  /// Null if there is to be no such table. Of two indexes of one name, that of the first table
  /// counts, and none if a table has that name.
  private TableDecomposer.@Nullable Composed composed(String table, ClusterParts parts) {
    if (!parts.isWanted(table)) {
      return null;
    }
    Set<String> taken = parts.namesOfOthers(table);
    var pieces =
        new Pieces(
            parts.of(table).values().stream().map(ClusterTable.Stored::part).toList(), taken);
    Optional<TableDecomposer.Composed> known = compositions.get(pieces);
    if (known == null) {
      known =
          Optional.ofNullable(
              TableDecomposer.compose(pieces.parts(), index -> !taken.contains(index)));
      compositions.put(pieces, known);
    }
    return known.orElse(null);
  }

  /// All that decides what a table is put together to.
  ///
  /// @param taken names of its indexes that tables, or indexes of other tables, have
  private record Pieces(List<SchemaElement> parts, Set<String> taken) {}

  /// Whether a table refers to one that clients have not made.
  private boolean refersElsewhere(String table, ClusterParts parts) {
    return parts.parents(table).stream()
        .anyMatch(
            parent ->
                parts.tables().stream()
                    .noneMatch(
                        known ->
                            parent.is(known) && !isOfFiles.test(known) && parts.isLive(known)));
  }

  /// A reference waits, on all nodes, for a table to which it can refer: SQLite would let nobody
  /// write to the one that has it.
  private List<String> keepable(List<String> statements, ClusterParts parts) {
    var table = (CreateTable) Sql.parse(statements.getFirst());
    if (ReferenceRules.parents(table).isEmpty()) {
      return statements;
    }
    var keepable = new ArrayList<>(statements);
    keepable.set(0, ReferenceRules.keepable(table, parent -> parent(parent, parts)).sql());
    return keepable;
  }

  /// A table to which others may refer: one of schema files, or that cannot be here what it is to
  /// be, as it is here; else as the cluster has it.
  private ParsedSchema.@Nullable Table parent(Name name, ClusterParts parts) {
    String ofFiles =
        engine.tables().present().stream()
            .map(ReplicatedTable::name)
            .filter(
                table ->
                    name.is(table)
                        && !Names.isInternal(table)
                        && (isOfFiles.test(table) || !parts.tables().contains(table)))
            .findFirst()
            .orElse(null);
    if (ofFiles != null) {
      return here(ofFiles);
    }
    ParsedSchema.Table wanted = composed(name, parts);
    return wanted == null || !refused.containsKey(wanted.name())
        ? wanted
        : engine.tables().find(wanted.name()) == null ? null : here(wanted.name());
  }

  private ParsedSchema.@Nullable Table here(String table) {
    return ParsedSchema.of(connection, table::equals).tables().get(table);
  }

  private ParsedSchema.@Nullable Table composed(Name name, ClusterParts parts) {
    return parts.tables().stream()
        .filter(name::is)
        .map(
            table -> {
              TableDecomposer.Composed wanted = composed(table, parts);
              return wanted == null ? null : drawn(wanted);
            })
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private ParsedSchema.Table drawn(TableDecomposer.Composed composed) {
    return drawings.computeIfAbsent(
        composed,
        wanted ->
            SchemaBuilder.draw(SchemaText.all(ORIGIN, wanted.statements()))
                .blueprint()
                .tables()
                .values()
                .iterator()
                .next());
  }

  /// Writes down what was followed.
  ///
  /// @return the definitions that were overruled
  private List<String> note(
      String table,
      Map<SchemaElement.Id, ClusterTable.Stored> parts,
      @Nullable Map<SchemaElement.Id, ClusterTable.Followed> before,
      @Nullable String refused) {
    var overruled = new ArrayList<String>();
    rows.forget(table);
    for (ClusterTable.Stored stored : parts.values()) {
      SchemaElement part = stored.part();
      ClusterTable.Followed former = before == null ? null : before.get(part.id());
      String lost = former == null ? null : former.overruled();
      if (former != null && !Objects.equals(former.definition(), part.definition())) {
        boolean isKnown =
            former.definition() == null || stored.past().contains(former.definition());
        lost = isKnown ? null : former.definition();
        if (lost != null) {
          overruled.add(
              "table "
                  + table
                  + ": "
                  + lost
                  + " became "
                  + (part.definition() == null ? "nothing" : part.definition()));
        }
      }
      rows.note(part, lost, part.kind() == SchemaElement.Kind.TABLE ? refused : null);
    }
    return overruled;
  }

  /// Does what a client's statement says, here and, once the rows have come there, everywhere.
  ///
  /// @param heedsReferences whether rows that refer to those of a dropped table are treated as
  ///     the schema says
  /// @return the tables that are new or other than before
  /// @throws SchemaRefused if a rule of the cluster forbids it; what was done must be undone
  /// @throws dev.verdigris.sqlite.SqliteException if SQLite does
  public List<String> change(ClusterStatement statement, boolean heedsReferences) {
    String table = statement.table();
    ParsedSchema.Table here = here(table);
    if (here == null && statement.command() instanceof AlterTable) {
      return List.of(); // IF EXISTS
    }
    if (here != null && engine.tables().find(table) == null) {
      changePlain(here, statement);
      return List.of(table);
    }
    rows.make();
    noteRefused(rows.followed());
    ClusterParts parts = adopt(table, rows.parts());
    ParsedSchema.Table before = withWaiting(here, parts);
    ParsedSchema.Table after = drawn(before, statement, true);
    if (after != null && !after.name().equals(table)) {
      rename(table, after, (AlterTable) statement.command());
      return List.of(table, after.name());
    }
    if (before != null
        && after != null
        && statement.command() instanceof AlterTable alter
        && alter.changes().getFirst() instanceof AlterTable.RenameColumn rename) {
      renameColumn(before, after, alter, rename);
      return List.of(table);
    }
    if (after != null) {
      parts = requireParents(after, parts);
    }
    if (after == null) {
      deleteRows(table, heedsReferences);
    } else if (before != null) {
      RequiredValues.checkAll(connection, before, after);
    }
    write(table, after == null ? List.of() : TableDecomposer.takeApart(after), parts);
    var duplicates = new Duplicates(engine, before == null ? List.of() : List.of(table));
    settle(table, rows.parts());
    changed(table, after);
    duplicates.refuseNew();
    return List.of(table);
  }

  /// Gives a table another name. Peers know rows by the name of their table: to them there is a
  /// new one with all the rows, and the former one is gone. SQLite has indexes, triggers, views
  /// and plain tables of this node follow.
  private void rename(String table, ParsedSchema.Table after, AlterTable alter) {
    String name = after.name();
    requireNoneWaits(table, null);
    ClusterParts parts = rows.parts();
    if (engine.tables().find(name) == null
        && parts.tables().stream()
            .anyMatch(
                other -> !other.equals(table) && Name.of(other).is(name) && parts.isLive(other))) {
      throw new SchemaRefused(
          Code.DEFINED_TWICE, "other nodes have a table '" + name + "' already: use another name");
    }
    changeReferences(
        table,
        parts,
        said ->
            new Constraint.Reference(
                said.columns(), Name.inQuotes(name), said.keys(), said.rules(), said.span()));
    write(table, List.of(), parts);
    note(table, rows.parts().of(table), null, null);
    engine.alterations().makeLocal(Objects.requireNonNull(engine.tables().find(table)));
    connection.exec(alone(alter));
    Triggers.pickFor(connection, table, name);
    share(
        Objects.requireNonNull(ParsedSchema.of(connection, name::equals).tables().get(name)),
        after);
  }

  private static String alone(AlterTable alter) {
    return new AlterTable(false, null, alter.table(), alter.changes(), alter.span()).sql();
  }

  /// Gives a column another name. To peers it is another column, in the place of the former one,
  /// with all its values.
  private void renameColumn(
      ParsedSchema.Table before,
      ParsedSchema.Table after,
      AlterTable alter,
      AlterTable.RenameColumn rename) {
    String table = before.name();
    String from =
        before.columns().keySet().stream()
            .filter(rename.column()::is)
            .findFirst()
            .orElseThrow(); // else SQLite has refused it
    String to = rename.name().text();
    ReplicatedTable here = Objects.requireNonNull(engine.tables().find(table));
    if (before.keys().contains(from) && here.columns().contains(to)) {
      throw new SchemaRefused(
          Code.KEY_REPLACED,
          "other nodes know a column '"
              + to
              + "' of table '"
              + table
              + "' that is not of its key: use another name");
    }
    requireNoneWaits(table, from);
    ClusterParts parts = rows.parts();
    changeReferences(
        table,
        parts,
        said ->
            new Constraint.Reference(
                said.columns(),
                said.table(),
                said.keys().stream().map(key -> key.is(from) ? rename.name() : key).toList(),
                said.rules(),
                said.span()));
    ClusterTable.Stored former =
        Objects.requireNonNull(
            parts.of(table).get(new SchemaElement.Id(SchemaElement.Kind.COLUMN, from)));
    List<SchemaElement> now = TableDecomposer.takeApart(after);
    now.stream()
        .filter(part -> part.id().equals(new SchemaElement.Id(SchemaElement.Kind.COLUMN, to)))
        .forEach(
            part -> rows.put(part.at(former.part().position()), parts.of(table).get(part.id())));
    write(table, now, rows.parts());
    engine.alterations().renameColumn(here, from, to, alone(alter));
    engine.alterations().reloadTables();
    settle(table, rows.parts());
    changed(table, after);
  }

  /// The tables to which one refers, and that are not there yet.
  public List<String> awaitedBy(String table) {
    if (!ClusterTable.isPresent(engine.tables())) {
      return List.of(); // it is of this node alone, as all are
    }
    ClusterParts parts = rows.parts();
    return parts.parents(table).stream()
        .filter(name -> parent(name, parts) == null)
        .map(Name::text)
        .distinct()
        .toList();
  }

  /// A row that waits for a unique value shows something else, which nobody shall take for what
  /// was written.
  ///
  /// @param column null for all
  private void requireNoneWaits(String table, @Nullable String column) {
    engine.conflicts().ofTable(Conflict.Kind.UNIQUE, table).stream()
        .filter(
            conflict -> column == null || List.of(conflict.columns().split(", ")).contains(column))
        .findFirst()
        .ifPresent(
            conflict -> {
              throw new SchemaRefused(
                  Code.ROWS_DO_NOT_FIT,
                  "the row with key "
                      + Keys.values(conflict.row().key())
                      + " of table '"
                      + table
                      + "' waits"
                      + " for what another one has in "
                      + conflict.columns()
                      + ": give one of the two another value first",
                  null,
                  ResultCode.CONSTRAINT_UNIQUE);
            });
  }

  /// Has the other tables of the cluster say otherwise how they refer to one.
  private void changeReferences(
      String table, ClusterParts parts, UnaryOperator<Constraint.Reference> change) {
    for (String other : parts.tables()) {
      if (other.equals(table) || isOfFiles.test(other)) {
        continue;
      }
      for (ClusterTable.Stored stored : parts.of(other).values()) {
        if (ReferenceRules.parents(stored.part()).stream().anyMatch(Name.of(table)::is)) {
          rows.put(
              ReferenceRules.changed(
                  stored.part(), said -> said.table().is(table) ? change.apply(said) : said),
              stored);
        }
      }
    }
  }

  /// What follows from a table that is what its client wants.
  ///
  /// @param after null if it is gone
  private void changed(String table, ParsedSchema.@Nullable Table after) {
    ClusterParts parts = rows.parts();
    for (String other : parts.tables()) {
      if (!other.equals(table)
          && !isOfFiles.test(other)
          && parts.refersToAny(other, Set.of(table))) {
        settle(other, parts);
      }
    }
    note(table, parts.of(table), rows.followed().get(table), null);
    if (after != null) {
      requireIncluded(TableDecomposer.takeApart(after), composed(table, parts));
    }
    engine.alterations().finish();
  }

  /// Changes a table that is on this node only. Once it has a primary key it is the cluster's,
  /// with its rows. If another node has made one of its name, that one gets what it lacks.
  private void changePlain(ParsedSchema.Table before, ClusterStatement statement) {
    var plain = new PlainTables(engine);
    if (plain.isDone((AlterTable) statement.command())) {
      return;
    }
    ParsedSchema.Table after = Objects.requireNonNull(drawn(before, statement, false));
    if (after.keys().isEmpty()) {
      plain.replace(before, after);
    } else {
      rows.make();
      share(before, after);
    }
  }

  /// Makes a table that is on this node only one of the cluster, with its rows. If another node
  /// has made one of its name, that one gets what it lacks.
  ///
  /// @param after what it is to be
  private void share(ParsedSchema.Table before, ParsedSchema.Table after) {
    String table = after.name();
    ClusterParts parts = requireParents(after, rows.parts());
    TableDecomposer.Composed there = composed(table, parts);
    if (there != null && !drawn(there).hasKeyOf(after)) {
      throw new SchemaRefused(
          Code.TABLE_DIFFERS,
          "other nodes have a table '"
              + table
              + "' with another key: ALTER TABLE … RENAME TO … gives this one a name of its"
              + " own");
    }
    var all = new ArrayList<SchemaElement>();
    if (there != null) {
      parts.of(table).values().stream()
          .map(ClusterTable.Stored::part)
          .filter(part -> part.definition() != null)
          .forEach(all::add);
    }
    TableDecomposer.takeApart(after).stream()
        .filter(part -> all.stream().noneMatch(known -> known.id().equals(part.id())))
        .forEach(all::add);
    write(table, all, parts);
    boolean isNew = there == null && engine.tables().find(table, after.keys().size()) == null;
    if (isNew && before.hasShapeOf(after)) {
      settle(table, rows.parts());
    } else {
      new PlainTables(engine).replace(before, after, () -> settle(table, rows.parts()));
    }
    changed(table, after);
  }

  /// Does what a client's statement says of a table that is on this node only, and stays there.
  public void changeOwn(ClusterStatement statement) {
    String table = statement.table();
    ParsedSchema.Table here = here(table);
    var plain = new PlainTables(engine);
    if (here != null && !plain.isDone((AlterTable) statement.command())) {
      plain.replace(here, Objects.requireNonNull(altered(here, statement, false)));
    }
  }

  /// Has the cluster know a table that comes from files of former days, and those to which it
  /// refers.
  ///
  /// @param parts what the cluster knows
  /// @return what it knows then
  private ClusterParts adopt(String table, ClusterParts parts) {
    ParsedSchema.Table here =
        engine.tables().find(table) == null || isOfFiles.test(table) || parts.isLive(table)
            ? null
            : here(table);
    if (here == null) {
      return parts;
    }
    write(table, TableDecomposer.takeApart(here), parts);
    return adoptParents(here, rows.parts());
  }

  private ClusterParts adoptParents(ParsedSchema.Table child, ClusterParts parts) {
    ClusterParts known = parts;
    for (Name parent : ReferenceRules.parents((CreateTable) Sql.parse(child.sql()))) {
      for (ReplicatedTable table : List.copyOf(engine.tables().present())) {
        known = parent.is(table.name()) ? adopt(table.name(), known) : known;
      }
    }
    return known;
  }

  /// @return what the cluster knows
  /// @throws SchemaRefused if the table refers to one that is there, and cannot
  private ClusterParts requireParents(ParsedSchema.Table table, ClusterParts known) {
    ClusterParts parts = adoptParents(table, known);
    ReferenceRules.checkKnown(
        table,
        parent -> {
          if (parent.is(table.name())) {
            return table;
          }
          if (isPlain(parent)) {
            throw new SchemaRefused(
                Code.FOREIGN_KEY,
                "table '"
                    + table.name()
                    + "' refers to '"
                    + parent.text()
                    + "', which is on this node only: make that a table of the"
                    + " cluster, or remove REFERENCES");
          }
          return parent(parent, parts);
        });
    return parts;
  }

  private boolean isPlain(Name name) {
    try (Statement row =
        connection.prepare(
            "SELECT 1 FROM sqlite_schema WHERE type IN "
                + "('table', 'view') AND name = ?1 COLLATE NOCASE")) {
      return row.bindText(1, name.text()).step() && !engine.tables().contains(name.text());
    }
  }

  /// A table with the references that still wait for theirs, lest a change take them away.
  private ParsedSchema.@Nullable Table withWaiting(
      ParsedSchema.@Nullable Table here, ClusterParts parts) {
    if (here == null
        || parts.parents(here.name()).size()
            == ReferenceRules.parents((CreateTable) Sql.parse(here.sql())).size()) {
      return here;
    }
    TableDecomposer.Composed wanted = composed(here.name(), parts);
    return wanted == null ? here : drawn(wanted);
  }

  private static void requireIncluded(
      List<SchemaElement> made, TableDecomposer.@Nullable Composed wanted) {
    for (SchemaElement part : made) {
      if (wanted == null || wanted.leftOut().contains(part.id())) {
        throw new SchemaRefused(
            Code.DEFINED_TWICE,
            part.id()
                + " of table '"
                + part.table()
                + "' does not fit what other nodes have made of it: use "
                + "another name");
      }
    }
  }

  /// What SQLite makes of a statement, in an empty database that is thrown away.
  ///
  /// @param isReplicated whether the table is to be, with or without its key
  /// @return null if the table is gone
  private static ParsedSchema.@Nullable Table altered(
      ParsedSchema.@Nullable Table before, ClusterStatement statement, boolean isReplicated) {
    try (Connection scratch = Connection.openMemory()) {
      if (before != null) {
        scratch.exec(before.sql());
        before.indexes().values().forEach(scratch::exec);
      }
      if (statement.command() instanceof AlterTable alter) {
        Alteration.run(scratch, statement.table(), isReplicated, alter);
      } else {
        scratch.exec(statement.command().span().text());
      }
      return ParsedSchema.of(scratch).tables().values().stream().findFirst().orElse(null);
    }
  }

  /// As [#altered], and what a table must be like that can be replicated.
  private static ParsedSchema.@Nullable Table drawn(
      ParsedSchema.@Nullable Table before, ClusterStatement statement, boolean isReplicated) {
    ParsedSchema.Table after = altered(before, statement, isReplicated);
    if (after == null || !isReplicated && after.keys().isEmpty()) {
      return after;
    }
    var statements = new ArrayList<String>(List.of(after.sql()));
    statements.addAll(after.indexes().values());
    return SchemaBuilder.draw(SchemaText.all("", statements))
        .blueprint()
        .tables()
        .get(after.name());
  }

  /// So that a table of the same name begins empty, as it would in any database. Triggers of
  /// others do not fire when a table is dropped.
  private void deleteRows(String table, boolean heedsReferences) {
    var triggers = new ArrayList<String>();
    try (Statement names =
        connection.prepare(
            "SELECT name FROM sqlite_schema "
                + "WHERE type = 'trigger' AND tbl_name = ?1 COLLATE NOCASE")) {
      names.bindText(1, table);
      while (names.step()) {
        triggers.add(Objects.requireNonNull(names.columnText(0)));
      }
    }
    triggers.stream()
        .filter(trigger -> !Names.keepsClocks(trigger))
        .forEach(trigger -> connection.exec("DROP TRIGGER " + Names.quoted(trigger)));
    engine.sql().enforceReferences(heedsReferences);
    connection.exec("DELETE FROM " + Names.quoted(table));
    if (heedsReferences) {
      connection.requireReferences();
    }
    engine.sql().enforceReferences(false);
  }

  /// Has the rows say what a table now is. Columns that stay keep their places.
  private void write(String table, List<SchemaElement> now, ClusterParts parts) {
    Map<SchemaElement.Id, ClusterTable.Stored> there = parts.of(table);
    long last =
        there.values().stream()
            .map(ClusterTable.Stored::part)
            .filter(part -> part.definition() != null)
            .mapToLong(SchemaElement::position)
            .max()
            .orElse(0);
    var left = new ArrayList<>(there.keySet());
    for (SchemaElement part : now) {
      ClusterTable.Stored stored = there.get(part.id());
      left.remove(part.id());
      long position =
          stored != null && stored.part().definition() != null
              ? stored.part().position()
              : part.kind() == SchemaElement.Kind.COLUMN ? ++last : 0;
      rows.put(
          new SchemaElement(table, part.kind(), part.name(), position, part.definition()), stored);
    }
    for (SchemaElement.Id id : left) {
      ClusterTable.Stored stored = Objects.requireNonNull(there.get(id));
      if (stored.part().definition() != null) {
        rows.put(stored.part().dropped(), stored);
      }
    }
  }

  /// The tables that the cluster has.
  public List<String> tables() {
    if (!ClusterTable.isPresent(engine.tables())) {
      return List.of();
    }
    ClusterParts parts = rows.parts();
    return parts.tables().stream().filter(parts::isWanted).toList();
  }
}
