package dev.verdigris.store;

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
import dev.verdigris.store.WriteRates.Rate;
import dev.verdigris.store.WriteRates.Source;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteRatesTest {
  private static final Source LOOP = new Source(new ActorId(1, 1), "invoices", "billing");

  private long nanos;
  private final WriteRates rates = new WriteRates(LOOP.actor(), () -> nanos);

  @Test
  void busySourceOutlastsMoreQuietOnesThanTheLimit() {
    for (int i = 0; i < 6 * WriteRates.SOURCES_MAX; i++) {
      nanos += Duration.ofMillis(10).toNanos();
      rates.addLocalRows(LOOP.table(), LOOP.user(), 20);
      rates.addLocalRows("table" + i, "", 1);
    }

    assertThat(rates.busiest(10)).extracting(Rate::source).containsExactly(LOOP);
    assertThat(rates.busiest(1).getFirst().rowsPerSecond()).isBetween(1_950.0, 2_050.0);
  }

  @Test
  void sourceThatHasStoppedIsNotListed() {
    rates.addLocalRows(LOOP.table(), LOOP.user(), 100_000);
    assertThat(rates.busiest(10)).hasSize(1);

    nanos += Duration.ofMinutes(2).toNanos();

    assertThat(rates.busiest(10)).isEmpty();
  }

  @Test
  void fewLargeRowsRankAboveManySmallOnes() {
    rates.addLocalRows("heartbeats", "agent", 200);
    rates.addLocalRows(LOOP.table(), LOOP.user(), 1);
    PackedKey key = PackedKey.pack(List.of(SqlValue.of(1)));
    var cell =
        new Change(LOOP.table(), key, "body", new SqlValue.Blob(new byte[1 << 20]), 1, 1, Seq.ZERO);
    rates.add(
        new Changeset.Full(
            LOOP.actor(),
            new DbVersion(1),
            List.of(cell),
            SeqRange.upTo(Seq.ZERO),
            Seq.ZERO,
            Timestamp.ZERO));

    assertThat(rates.busiest(1)).extracting(Rate::source).containsExactly(LOOP);
  }
}
