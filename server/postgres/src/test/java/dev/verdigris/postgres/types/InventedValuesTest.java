package dev.verdigris.postgres.types;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that clients can decode the values that the store invents: the placeholder of a row that
/// lost a unique conflict, and the empty value of a new `NOT NULL` column.
class InventedValuesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          uuid; abcdef01-2345-4678-89ab-cdef01234567
          date; 2025-05-06
          date; 1699920000
          timestamp(3); 2025-05-06 01:02:03
          timestamp with time zone; 2025-05-06 01:02:03
          datetime; 1700000000
          time; 01:02:03
          timetz; 01:02:03+02
          interval; 1 day
          numeric(9, 2); NaN
          double precision; NaN
          smallint; 7
          boolean; 1
          json; {}
          jsonb; []
          inet; 10.0.0.1
          cidr; 10.0.0.0/8
          macaddr; 08:00:2b:01:02:03
          integer[]; [1]
          text[]; []
          uuid[]; []
          date[]; []
          bytea[]; []
          """)
  @Tag("long")
  void binaryFormatAcceptsThem(String type, String value) {
    String table = "CREATE TABLE t(id INTEGER PRIMARY KEY, v " + type + " NOT NULL";
    var clock = new HybridClock(() -> 1L << 60);
    try (Replica writer = Replica.open(ReplicaConfig.memory(new ActorId(1, 1)), clock);
        Replica reader = Replica.open(ReplicaConfig.memory(new ActorId(1, 2)), clock)) {
      writer.applySchema(List.of(table + ")"));
      reader.applySchema(List.of(table + " UNIQUE, empty " + type + " NOT NULL)"));
      writer.transact(session ->
          session.execute(
              "INSERT INTO t SELECT value, '" + value + "' FROM generate_series(1, 20)"));
      var changes = new ArrayList<Changeset>();
      writer.readVersion(new DbVersion(1), changes::add);
      reader.apply(changes);

      var distinct = new HashSet<String>();
      reader.transact(session -> {
        try (Statement row = session.prepare("SELECT v, empty FROM t")) {
          while (row.step()) {
            distinct.add(row.columnText(0));
            for (int column : List.of(0, 1)) {
              assertThat(
                      EncodedValues.value(out ->
                          ValueWriter.write(out, row, column, PgType.ofDeclared(type), true)))
                  .isNotNull();
            }
          }
        }
        return true;
      });
      assertThat(distinct).hasSize(20);
    }
  }
}
