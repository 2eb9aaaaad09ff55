package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Scale;
import dev.verdigris.model.Changeset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// The workload mixes of Corrosion's benchmark: versions of ten operations, merged in batches into
/// one or four tables of a million rows.
final class Mix extends MergeBenchmark {
  private static final int OPERATIONS_PER_VERSION = 10;
  private static final int VERSIONS = 5_000;
  private static final long SEED = 1337;

  /// The mix of operations.
  enum Kind {
    /// Inserts with keys above the existing ones.
    INSERT(100, 0),
    UPDATE(0, 100),
    DELETE(0, 0),
    MIXED(40, 50),
    /// Like `MIXED`, but each version arrives in two chunks that are merged in different
    /// transactions.
    PARTIAL(40, 50);

    private final int insertPercent;
    private final int updatePercent;

    Kind(int insertPercent, int updatePercent) {
      this.insertPercent = insertPercent;
      this.updatePercent = updatePercent;
    }
  }

  private final Kind kind;
  private final int versionsPerBatch;
  private final List<String> tables;

  Mix(Kind kind, int versionsPerBatch, int tables) {
    super(
        "mix-" + kind.name().toLowerCase(Locale.ROOT) + "-" + versionsPerBatch + "x10-" + tables,
        Goal.NONE);
    this.kind = kind;
    this.versionsPerBatch = versionsPerBatch;
    this.tables =
        IntStream.range(0, tables).mapToObj(i -> Table.NAME + (i == 0 ? "" : "_" + i)).toList();
  }

  /// Returns every combination of mix, table count and batch size.
  static List<Mix> all() {
    var all = new ArrayList<Mix>();
    for (Kind kind : Kind.values()) {
      for (int tables : new int[] {1, 4}) {
        for (int versionsPerBatch : new int[] {1, 10, 100}) {
          all.add(new Mix(kind, versionsPerBatch, tables));
        }
      }
    }
    return List.copyOf(all);
  }

  @Override
  public String description() {
    String description =
        switch (kind) {
          case INSERT -> "inserts";
          case UPDATE -> "updates of 3 cells";
          case DELETE -> "deletes";
          case MIXED -> "40 % inserts, 50 % updates, 10 % deletes";
          case PARTIAL -> "mixed operations, each version in two chunks";
        };
    return "merge "
        + versionsPerBatch
        + " versions of 10 operations per transaction into "
        + tables.size()
        + (tables.size() == 1 ? " table" : " tables")
        + " of 1 M rows: "
        + description;
  }

  @Override
  public String unit() {
    return "operations";
  }

  @Override
  public long operations(Scale scale) {
    return script(scale).operationCount();
  }

  @Override
  Script script(Scale scale) {
    var rows = new OperationGenerator(scale.of(Rows.LOADED), tables.size());
    var operations = new ArrayList<Operation>();
    for (int i = 0; i < scale.of(VERSIONS) * OPERATIONS_PER_VERSION; i++) {
      operations.add(rows.next());
    }
    return Script.of(operations, OPERATIONS_PER_VERSION, versionsPerBatch);
  }

  /// Generates operations, choosing rows so that none is a no-op.
  private final class OperationGenerator {
    private final SplittableRandom random = new SplittableRandom(SEED);
    private final int loaded;

    /// Indexed by table and key: 1 for a loaded row, 2 or more for an updated row, and 0 for a
    /// deleted row.
    private final short[][] columnVersions;

    private final int[] inserted;

    OperationGenerator(int loaded, int tableCount) {
      this.loaded = loaded;
      columnVersions = new short[tableCount][loaded + 1];
      for (short[] versions : columnVersions) {
        Arrays.fill(versions, (short) 1);
      }
      inserted = new int[tableCount];
    }

    Operation next() {
      int table = random.nextInt(tables.size());
      String name = tables.get(table);
      int roll = random.nextInt(100);
      if (roll < kind.insertPercent) {
        return Operation.insert(name, loaded + ++inserted[table], 1);
      }
      int id = randomExistingRow(table);
      if (roll < kind.insertPercent + kind.updatePercent) {
        return Operation.update(name, id, ++columnVersions[table][id]);
      }
      columnVersions[table][id] = 0;
      return Operation.delete(name, id);
    }

    private int randomExistingRow(int table) {
      int id = 1 + random.nextInt(loaded);
      while (columnVersions[table][id] == 0) {
        id = 1 + random.nextInt(loaded);
      }
      return id;
    }
  }

  @Override
  List<List<Changeset>> arriving(Script script) {
    return kind == Kind.PARTIAL ? script.splitChangesets() : script.completeChangesets(1);
  }

  @Override
  PlainDatabase preparePlain(DatabaseFactory databases) {
    return PlainDatabase.open(
        databases.copy(
            "plain, tables: " + tables.size(),
            path -> {
              try (PlainDatabase database = PlainDatabase.open(path)) {
                for (String name : tables) {
                  database.connection().exec(table().ddl(name));
                  Rows.load(database, name, databases.scale().of(Rows.LOADED));
                }
                database.checkpoint();
              }
            }));
  }

  @Override
  ReplicaDatabase prepareReplica(DatabaseFactory databases) {
    return ReplicaDatabase.open(
        databases.copy(
            "replica, tables: " + tables.size(),
            path -> {
              try (ReplicaDatabase database = ReplicaDatabase.open(path)) {
                for (String name : tables) {
                  database.applySchema(table().ddl(name));
                  Rows.load(database, name, databases.scale().of(Rows.LOADED));
                }
                database.checkpoint();
              }
            }));
  }
}
