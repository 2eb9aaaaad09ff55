package dev.verdigris.crr.tables;

import static dev.verdigris.crr.tables.DatabaseFormat.Feature.ALTERED_COLUMNS;
import static dev.verdigris.crr.tables.DatabaseFormat.Feature.CROSS_ROW_CONSTRAINTS;
import static dev.verdigris.crr.tables.DatabaseFormat.Feature.EXTENDED_METADATA;
import static dev.verdigris.crr.tables.DatabaseFormat.Feature.SHADOW_NULLS;
import static dev.verdigris.crr.tables.DatabaseFormat.Feature.TOMBSTONE_GC;
import static dev.verdigris.crr.tables.DatabaseFormat.Feature.UNIQUE_KEY_DEPENDENTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.tables.DatabaseFormat.Feature;
import dev.verdigris.crr.types.IncompatibleDatabaseException;
import dev.verdigris.crr.versions.ViewFunctions;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Connection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabaseFormatTest {
  /// The features of 0.2.0 in the order of their bits. Version 0.1.0 has the first four.
  private static final List<Feature> RELEASED =
      List.of(
          ALTERED_COLUMNS,
          TOMBSTONE_GC,
          CROSS_ROW_CONSTRAINTS,
          SHADOW_NULLS,
          EXTENDED_METADATA,
          UNIQUE_KEY_DEPENDENTS);

  private final Connection connection = Connection.openMemory();
  private final EngineSql sql = new EngineSql(connection);

  @BeforeEach
  void create() {
    ViewFunctions.register(connection);
    Layout.create(connection, new ActorId(0, 1));
  }

  @AfterEach
  void close() {
    sql.close();
    connection.close();
  }

  @Test
  void newFileHasFormat5() {
    assertThat(format()).isEqualTo(5);
  }

  @Test
  void everyReleasedNumberKeepsItsFeatures() {
    for (int number = 5; number <= 68; number++) {
      List<Feature> features = subset(RELEASED, number - 5);
      assertThat(formatAfter(5, features)).isEqualTo(number);
      assertThat(formatAfter(5, features.reversed())).isEqualTo(number);
      assertThat(formatAfter(number, features)).as("marked again").isEqualTo(number);

      DatabaseFormat.check(connection);
      assertThat(DatabaseFormat.hasLegacyTriggers(connection)).isFalse();
      DatabaseFormat.markTriggersUpgraded(sql);
      assertThat(format()).isEqualTo(number);
    }
  }

  /// A release rejects exactly the numbers above its newest.
  @ParameterizedTest
  @CsvSource({"0.1.0, 4, 20", "0.2.0, 6, 68"})
  void releaseRejectsExactlyTheFilesWithUnknownFeatures(String release, int known, int newest) {
    List<Feature> all = List.of(Feature.values());
    for (int bits = 0; bits < 1 << all.size(); bits++) {
      List<Feature> features = subset(all, bits);
      assertThat(formatAfter(5, features) <= newest)
          .as("%s opens %s", release, features)
          .isEqualTo(RELEASED.subList(0, known).containsAll(features));
    }
  }

  @ParameterizedTest
  @CsvSource({"3, 5", "4, 6"})
  void previewFormatIsUpgradedWithItsTriggers(int preview, int upgraded) {
    setFormat(preview);
    DatabaseFormat.check(connection);
    assertThat(DatabaseFormat.hasLegacyTriggers(connection)).isTrue();
    DatabaseFormat.markTriggersUpgraded(sql);
    assertThat(format()).isEqualTo(upgraded);
  }

  @ParameterizedTest
  @CsvSource({"2, an older", "133, a newer"})
  void rejectsUnsupportedNumber(int number, String age) {
    setFormat(number);
    assertThatThrownBy(() -> DatabaseFormat.check(connection))
        .isInstanceOf(IncompatibleDatabaseException.class)
        .hasMessageStartingWith(
            "the database has format %s, but this program supports formats 3 to 132; it was created"
                + " by %s version",
            number, age);
  }

  private static List<Feature> subset(List<Feature> features, int bits) {
    var subset = new ArrayList<Feature>();
    for (int i = 0; i < features.size(); i++) {
      if ((bits >> i & 1) != 0) {
        subset.add(features.get(i));
      }
    }
    return subset;
  }

  private long formatAfter(int before, List<Feature> used) {
    setFormat(before);
    used.forEach(feature -> feature.markUsed(sql));
    return format();
  }

  private void setFormat(int number) {
    sql.get("UPDATE __vg_state SET value = ?1 WHERE key = 'format'").bindLong(1, number).run();
  }

  private long format() {
    return sql.queryLong("SELECT value FROM __vg_state WHERE key = 'format'");
  }
}
