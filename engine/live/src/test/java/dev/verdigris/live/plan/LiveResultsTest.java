package dev.verdigris.live.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.live.LiveConfig;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.Start;
import dev.verdigris.sqlite.Statement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// After every transaction, local or remote, what a client has built from events alone is what a
/// fresh SELECT gives, with the same types. Random schemas, ten random queries on each, fifty
/// transactions. `-Dverdigris.live.seed=N` replays one schema, `-Dverdigris.live.seeds=N` runs so
/// many: 1000 are the 10,000 cases of a release.
@Order(1)
class LiveResultsTest {
  private static final int SEEDS = 20;
  private static final int QUERIES = 10;
  private static final int TRANSACTIONS = 50;

  @TempDir private Path directory = Path.of("");

  static LongStream seeds() {
    Long one = Long.getLong("verdigris.live.seed");
    return one != null
        ? LongStream.of(one)
        : LongStream.range(0, Integer.getInteger("verdigris.live.seeds", SEEDS));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eventsMakeTheResult(long seed) throws InterruptedException {
    var random = new Random(seed);
    RandomSchema schema = RandomSchema.make(random);
    var writes = new RandomWrites(schema, random);
    var what =
        new ArrayList<Object>(
            List.of(
                "replay with mvn -B test -pl engine/store -am "
                    + "-Dtest=LiveResultsTest -Dsurefire.failIfNoSpecifiedTests=false "
                    + "-Dverdigris.live.seed="
                    + seed,
                schema.statements()));
    try (var nodes = new TwoNodes(directory.resolve("state.db"), schema.statements());
        var live = LiveQueries.open(nodes.store(), LiveConfig.of(directory.resolve("live")))) {
      Map<String, ClientResult> clients = new LinkedHashMap<>();
      for (int i = 0; i < TRANSACTIONS; i++) {
        if (i % 2 == 0 && clients.size() < QUERIES) {
          String sql = RandomQuery.make(schema, random);
          clients.put(sql, follow(live, sql));
        }
        List<String> statements = writes.transaction();
        what.add(statements);
        if (random.nextInt(3) > 0) {
          nodes.writeHere(statements);
        } else {
          nodes.writeThere(statements);
          nodes.pull();
        }
        if (random.nextInt(4) == 0) {
          nodes.push();
        }
        live.awaitTold();
        clients.forEach(
            (sql, client) -> {
              client.take();
              assertThat(client.rows())
                  .as("%s%n%s", sql, what)
                  .containsExactlyInAnyOrderElementsOf(nodes.select(sql));
            });
      }
      clients.forEach(
          (sql, client) -> {
            ClientResult newcomer = follow(live, sql);
            assertThat(newcomer.rowsById()).as(sql).isEqualTo(client.rowsById());
            assertThat(newcomer.lastChange()).as(sql).isEqualTo(client.lastChange());
          });
    }
  }

  private static ClientResult follow(LiveQueries live, String sql) {
    var client =
        new ClientResult(live.subscribe(sql, Statement::expandedSql, new Start.Rows()).events());
    live.awaitTold();
    client.take();
    return client;
  }
}
