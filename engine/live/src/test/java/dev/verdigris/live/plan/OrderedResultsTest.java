package dev.verdigris.live.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.live.EventStream;
import dev.verdigris.live.LiveConfig;
import dev.verdigris.live.LiveInfo;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.Start;
import dev.verdigris.live.Subscription;
import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the order of live results with that of a new `SELECT`. No query has ties between
/// different rows, because SQLite leaves their order open.
class OrderedResultsTest {
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, v, n INTEGER, name TEXT COLLATE NOCASE)",
          "CREATE INDEX t_n ON t(n)");

  private static final List<String> VALUES =
      List.of(
          ("NULL,0,-0.0,1,1.0,1.5,-1.5,-2,10,9e999,-9e999,9007199254740992.0,9007199254740993,"
                  + "9223372036854775807,9223372036854775806,9223372036854775808.0,"
                  + "-9223372036854775808,'','a','A','a ','a!','ab','B','_','é','𝄞','～','10',"
                  + "x'',x'00',x'0000',x'0001',x'61',x'ff'")
              .split(","));

  private static final List<String> NAMES = List.of("NULL", "'a'", "'A'", "'B'", "'_'", "'c'");

  private static final List<String> INCREMENTAL =
      List.of(
          "SELECT id, v FROM t ORDER BY v, id",
          "SELECT id, v FROM t ORDER BY 2 DESC, 1",
          "SELECT id FROM t ORDER BY v NULLS LAST, id DESC",
          "SELECT id FROM t WHERE n = 1 ORDER BY v DESC NULLS FIRST, id",
          "SELECT id, v AS n FROM t ORDER BY n COLLATE NOCASE DESC, id",
          "SELECT id FROM t ORDER BY v COLLATE RTRIM, id",
          "SELECT * FROM t ORDER BY name, -n, id",
          "SELECT id FROM t ORDER BY +name DESC, id",
          "SELECT id FROM t ORDER BY name || '', id",
          "SELECT id FROM t ORDER BY (name COLLATE NOCASE) || 'x', id",
          "SELECT id FROM (SELECT id, name AS x FROM t) ORDER BY x, id",
          "SELECT a.id, b.id FROM t a JOIN t b ON b.id = a.n ORDER BY b.name, b.v, a.id",
          "SELECT n FROM t GROUP BY n ORDER BY count(*) DESC, n",
          "SELECT DISTINCT n FROM t ORDER BY t.n DESC",
          "SELECT n FROM t UNION SELECT id FROM t ORDER BY n DESC",
          "SELECT name, id FROM t UNION ALL SELECT 'b', -id FROM t ORDER BY 1, id");

  private static final List<String> REEVALUATED =
      List.of(
          "SELECT id FROM t ORDER BY v DESC, id LIMIT 3",
          "SELECT DISTINCT n FROM t ORDER BY -n",
          "SELECT n FROM (SELECT n, max(id) AS m FROM t GROUP BY n) ORDER BY m",
          "SELECT n FROM t WINDOW w AS () ORDER BY name, id");

  private static final Pattern EVENT =
      Pattern.compile(
          "\\{\"(?:row\":\\[|change\":\\[\"(\\w+)\",)(\\d+),(\\[.*])(?:,\\d+)?(?:,\"(\\w+)\")?]}");

  private record Row(long id, String cells, String key) {}

  private record Subscribers(
      String sql, Subscription sorted, Map<Long, Row> rows, ClientResult plain) {}

  @TempDir private Path directory = Path.of("");

  @Test
  void sortKeysAndFirstRowsFollowOrderByAfterEveryTransaction() {
    var random = new Random(1);
    try (var nodes = new TwoNodes(directory.resolve("state.db"), SCHEMA);
        var live = LiveQueries.open(nodes.store(), LiveConfig.of(directory.resolve("live")))) {
      for (int id = 1; id <= VALUES.size(); id++) {
        nodes.writeLocally(List.of(upsert(id, VALUES.get(id - 1), random)));
      }
      List<Subscribers> all =
          Stream.concat(INCREMENTAL.stream(), REEVALUATED.stream())
              .map(sql ->
                  new Subscribers(
                      sql,
                      subscribe(live, sql, new Start.InBatches(new Start.Rows())),
                      new HashMap<>(),
                      new ClientResult(subscribe(live, sql, new Start.Rows()).events())))
              .toList();
      for (int i = 0; i < 20; i++) {
        live.awaitPublished();
        all.forEach(query -> check(live, query, nodes.select(query.sql())));
        nodes.writeLocally(
            List.of(
                upsert(1 + random.nextInt(40), VALUES.get(random.nextInt(VALUES.size())), random),
                "UPDATE t SET v = name WHERE id = " + random.nextInt(40),
                "DELETE FROM t WHERE id = " + random.nextInt(80)));
      }
      assertThat(all)
          .filteredOn(query ->
              Objects.requireNonNull(live.info(query.sorted().id())).strategy()
                  == LiveInfo.Strategy.KEYED)
          .extracting(Subscribers::sql)
          .isEqualTo(INCREMENTAL);
    }
  }

  private static String upsert(int id, String value, Random random) {
    return "REPLACE INTO t VALUES (%d, %s, %d, %s)"
        .formatted(id, value, random.nextInt(6), NAMES.get(random.nextInt(NAMES.size())));
  }

  private static Subscription subscribe(LiveQueries live, String sql, Start start) {
    return live.subscribe(sql, Statement::expandedSql, start);
  }

  private static void check(LiveQueries live, Subscribers query, List<String> expected) {
    for (Matcher event : events(query.sorted().events())) {
      long id = Long.parseLong(event.group(2));
      query.rows().put(id, new Row(id, event.group(3), event.group(4)));
      if ("delete".equals(event.group(1))) {
        query.rows().remove(id);
      }
    }
    assertThat(query.rows().values().stream().sorted(Comparator.comparing(Row::key)))
        .extracting(Row::cells)
        .as(query.sql())
        .isEqualTo(expected);

    query.plain().consume(); // Rejects a key, and an update that changes no value.
    assertThat(query.plain().rows()).as(query.sql()).hasSameSizeAs(expected);

    try (EventStream late = subscribe(live, query.sql(), new Start.Rows()).events()) {
      assertThat(events(late)).extracting(row -> row.group(3)).as(query.sql()).isEqualTo(expected);
    }
  }

  private static List<Matcher> events(EventStream stream) {
    var events = new ArrayList<Matcher>();
    for (byte[] lines = stream.next(() -> {}); lines != null; lines = stream.next(() -> {})) {
      new String(lines, StandardCharsets.UTF_8)
          .lines()
          .map(line -> EVENT.matcher(line.replaceAll("null\\s", "null"))) // an infinite number
          .filter(Matcher::matches)
          .forEach(events::add);
    }
    return events;
  }
}
