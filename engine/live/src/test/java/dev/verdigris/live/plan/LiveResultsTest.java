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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that after every local or remote transaction, the result that a client reconstructs from
/// events equals a new `SELECT`, including the types. Each seed generates a schema, ten queries and
/// fifty transactions. `-Dverdigris.live.seed=N` replays one seed. `-Dverdigris.live.seeds=N` runs
/// N seeds; a release uses 1000, which gives 10,000 cases.
@Order(1)
@Tag("long")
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
  void reconstructedResultMatchesSelect(long seed) throws InterruptedException {
    var random = new Random(seed);
    RandomSchema schema = RandomSchema.generate(random);
    var writes = new RandomWrites(schema, random);
    var history =
        new ArrayList<Object>(
            List.of(
                "replay with mvn -B test -pl engine/live -am "
                    + "-Dtest=LiveResultsTest -Dsurefire.failIfNoSpecifiedTests=false "
                    + "-Dverdigris.live.seed="
                    + seed,
                schema.statements()));
    try (var nodes = new TwoNodes(directory.resolve("state.db"), schema.statements());
        var live = LiveQueries.open(nodes.store(), LiveConfig.of(directory.resolve("live")))) {
      Map<String, ClientResult> clients = new LinkedHashMap<>();
      for (int i = 0; i < TRANSACTIONS; i++) {
        if (i % 2 == 0 && clients.size() < QUERIES) {
          String sql = RandomQuery.generate(schema, random);
          clients.put(sql, subscribe(live, sql));
        }
        List<String> statements = writes.transaction();
        history.add(statements);
        if (random.nextInt(3) > 0) {
          nodes.writeLocally(statements);
        } else {
          nodes.writeOnPeer(statements);
          nodes.pull();
        }
        if (random.nextInt(4) == 0) {
          nodes.push();
        }
        live.awaitPublished();
        clients.forEach((sql, client) -> {
          client.consume();
          assertThat(client.rows())
              .as("%s%n%s", sql, history)
              .containsExactlyInAnyOrderElementsOf(nodes.select(sql));
        });
      }
      clients.forEach((sql, client) -> {
        ClientResult lateSubscriber = subscribe(live, sql);
        assertThat(lateSubscriber.rowsById()).as(sql).isEqualTo(client.rowsById());
        assertThat(lateSubscriber.lastChange()).as(sql).isEqualTo(client.lastChange());
      });
    }
  }

  private static ClientResult subscribe(LiveQueries live, String sql) {
    var client =
        new ClientResult(live.subscribe(sql, Statement::expandedSql, new Start.Rows()).events());
    live.awaitPublished();
    client.consume();
    return client;
  }
}
