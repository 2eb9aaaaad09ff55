package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.schema.Ddl;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DroppedTablesLimitTest {
  private static final ActorId PEER = new ActorId(1, 2);
  private static final int TABLES = 1_000;

  private static List<Changeset> version(
      long number, int rows, BiFunction<Integer, Seq, Change> row) {
    List<Change> changes =
        IntStream.range(0, rows).mapToObj(i -> row.apply(i, new Seq(i))).toList();
    var last = new Seq(rows - 1L);
    return List.of(
        new Changeset.Full(
            PEER, new DbVersion(number), changes, SeqRange.upTo(last), last, new Timestamp(1)));
  }

  private static Change row(String table, Seq seq, SqlValue... key) {
    return new Change(table, PackedKey.pack(List.of(key)), Change.ROW, SqlValue.NULL, 1, 1, seq);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void unknownTablesCountTowardsTheLimitOnlyUntilTheirDropArrives() {
    try (Replica replica =
        Replica.open(ReplicaConfig.memory(new ActorId(1, 1)), new HybridClock(() -> 1))) {
      replica.setDdlMode(Ddl.CLUSTER);
      replica.transact(
          session -> session.execute("CREATE TABLE first (id INTEGER PRIMARY KEY NOT NULL)"));
      replica.apply(version(1, TABLES, (i, seq) -> row("t" + i, seq, SqlValue.of(1))));
      assertThat(replica.core().engine().nearLimits())
          .singleElement()
          .asString()
          .startsWith("1000 of at most 1000 tables");
      assertThat(
              replica
                  .apply(version(2, 1, (_, seq) -> row("today", seq, SqlValue.of(1))))
                  .hasParked())
          .isTrue();

      replica.apply(
          version(
              3,
              TABLES,
              (i, seq) ->
                  row(
                      "__vg_schema",
                      seq,
                      SqlValue.of("t" + i),
                      SqlValue.of("TABLE DROPPED"),
                      SqlValue.of(""))));

      assertThat(replica.core().engine().hasParked()).isFalse();
      assertThat(replica.core().engine().nearLimits()).isEmpty();
    }
  }
}
