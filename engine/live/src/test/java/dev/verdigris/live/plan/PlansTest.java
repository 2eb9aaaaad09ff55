package dev.verdigris.live.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Connection;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which plan a query gets. [PlannerTest] checks that plans are correct.
class PlansTest {
  private final Connection connection = Connection.openMemory();
  private final Catalog catalog;
  private final FullScanDetector scanDetector = new FullScanDetector(connection);

  PlansTest() {
    connection.exec(
        "CREATE TABLE item(id INTEGER NOT NULL PRIMARY KEY, owner INTEGER, "
            + "name TEXT, tag TEXT COLLATE NOCASE, price REAL, any, list TEXT);"
            + "CREATE TABLE owner(id INTEGER NOT NULL PRIMARY KEY, name TEXT, region TEXT);"
            + "CREATE TABLE region(id TEXT NOT NULL PRIMARY KEY, title TEXT) WITHOUT ROWID;"
            + "CREATE INDEX item_owner ON item(owner);"
            + "CREATE INDEX item_name ON item(name);"
            + "CREATE INDEX owner_region ON owner(region);");
    catalog = Catalog.read(connection, List.of("item", "owner", "region"));
  }

  @AfterEach
  void close() {
    connection.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT * FROM item",
        "SELECT id FROM item WHERE owner = 17 AND price > 2",
        "SELECT * FROM item JOIN owner ON owner.id = item.owner",
        "SELECT * FROM item a, item b WHERE a.owner = b.id",
        "SELECT * FROM owner o LEFT JOIN item i ON i.owner = o.id",
        "SELECT * FROM item i LEFT JOIN owner o ON o.id = i.owner LEFT JOIN region r "
            + "ON r.id = o.region",
        "SELECT * FROM owner o LEFT JOIN item i ON i.owner = o.id WHERE i.id IS NULL",
        "SELECT * FROM item i RIGHT JOIN owner o ON i.owner = o.id",
        "SELECT * FROM owner o FULL JOIN item i ON i.owner = o.id",
        "SELECT * FROM owner o WHERE EXISTS (SELECT 1 FROM item i WHERE i.owner = o.id)",
        "SELECT * FROM owner WHERE id IN (SELECT owner FROM item WHERE price > 3)",
        "SELECT * FROM owner WHERE id NOT IN (SELECT id FROM item WHERE price > 3)",
        "SELECT name, (SELECT count(*) FROM item i WHERE i.owner = o.id) FROM owner o",
        "SELECT owner, count(*), max(id) FROM item GROUP BY owner",
        "SELECT o.name, count(i.id) FROM owner o LEFT JOIN item i ON i.owner = o.id GROUP BY o.id, "
            + "o.name",
        "SELECT DISTINCT name FROM item",
        "SELECT id FROM item UNION SELECT id FROM owner",
        "SELECT id, name FROM item UNION ALL SELECT DISTINCT name, region FROM owner ORDER BY 2",
        "WITH x AS (SELECT * FROM item WHERE price > 1) SELECT * FROM x JOIN owner o "
            + "ON o.id = x.owner",
        "SELECT i.id, j.value FROM item i, json_each(i.list) j",
      })
  void choosesIncrementalPlanWhenIndexesExist(String sql) {
    assertThat(Planner.plan(sql, catalog, scanDetector).plan()).isInstanceOf(Plan.Keyed.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SELECT * FROM item ORDER BY id LIMIT 3 | LIMIT",
        "SELECT count(*) FROM item | an aggregate without GROUP BY",
        "SELECT * FROM item a LEFT JOIN item b ON a.price = b.price | no index to find the rows of"
            + " item",
        "SELECT price, count(*) FROM item GROUP BY price | no index to find the rows of item",
        "SELECT id, rank() OVER (ORDER BY price) FROM item | a window function",
        "SELECT DISTINCT tag FROM item | may compare equal without being identical",
        "SELECT any, count(*) FROM item GROUP BY any | may compare equal without being identical",
        "SELECT owner, sum(price) FROM item GROUP BY owner | order of its rows",
        "SELECT owner, group_concat(name) FROM item GROUP BY owner | order of its rows",
        "SELECT owner, name FROM item GROUP BY owner | order of its rows",
        "SELECT * FROM item WHERE price > (SELECT avg(price) FROM item) | any row of the result",
        "SELECT id FROM item UNION SELECT id FROM item UNION ALL SELECT id FROM owner | UNION ALL",
        "WITH RECURSIVE n(i) AS (SELECT id FROM item UNION SELECT i + 1 FROM n WHERE i < 9) "
            + "SELECT * FROM n | recursive",
      })
  void reportsReasonForFullReevaluation(String sql, String reason) {
    assertThat(Planner.plan(sql, catalog, scanDetector).plan())
        .isInstanceOfSatisfying(
            Plan.Full.class, full -> assertThat(full.reason()).contains(reason));
  }

  @Test
  void queriesThatDifferInALiteralShareAPlan() {
    String query = "SELECT * FROM item WHERE owner = ";
    BoundPlan one = Planner.plan(query + "17 AND name = 'it''s'", catalog, scanDetector);
    BoundPlan other = Planner.plan(query + "-4 AND name='b'", catalog, scanDetector);
    assertThat(one.plan()).isEqualTo(other.plan());
    assertThat(one.routingValues()).containsExactly(SqlValue.of(17), SqlValue.of("it's"));
    assertThat(other.routingValues()).containsExactly(SqlValue.of(-4), SqlValue.of("b"));
  }

  @Test
  void outerJoinedRowMapsDirectlyToRoutedPartition() {
    Plan plan =
        Planner.plan(
                "SELECT * FROM owner o LEFT JOIN item i ON i.owner = o.id "
                    + "WHERE o.region = 'north'",
                catalog,
                scanDetector)
            .plan();
    assertThat(plan.tableProbes().get("item"))
        .singleElement()
        .satisfies(probe -> {
          ResultPartition partition = plan.partitions().get(probe.partition());
          assertThat(partition.keyColumns()).isEqualTo(2); // The region and the owner.
          assertThat(partition.rows()).isNotNull();
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "owner = '17'",
        "owner = 17.0",
        "tag = 'a'",
        "price = 1",
        "any = 1",
        "name = 17",
        "owner = 9007199254740993",
        "owner IS 17",
        "owner > 17",
        "owner = 17 OR id = 3"
      })
  void inexactComparisonIsNotRoutingPredicate(String condition) {
    String sql = "SELECT * FROM item WHERE " + condition;
    assertThat(Planner.plan(sql, catalog, scanDetector).routingValues()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SELECT * FROM item ORDER BY random() | is non-deterministic",
        "SELECT * FROM item WHERE name > datetime('now') | without a write",
        "SELECT * FROM item WHERE name > CURRENT_DATE | without a write",
        "SELECT * FROM item WHERE price > unixepoch('subsec') | without a write",
        "SELECT strftime('%s', 'SubSecond') FROM item | without a write",
        "SELECT crsql_site_id(), crsql_db_version() FROM item | every write",
      })
  void rejectsNonDeterministicQuery(String sql, String message) {
    assertThatThrownBy(() -> Planner.plan(sql, catalog, scanDetector))
        .isInstanceOf(NonDeterministicQueryException.class)
        .hasMessageContaining(message);
  }
}
