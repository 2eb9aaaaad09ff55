package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.schema.Ddl;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Loads the output of `pg_dump` into one of two nodes, in the way that psql sends it.
@Tag("long")
class DumpTest {
  /// The statements that `--clean --if-exists` adds to the dump.
  private static final String CLEAN =
      """
      ALTER TABLE IF EXISTS ONLY public.loan DROP CONSTRAINT IF EXISTS loan_book_id_fkey;
      ALTER TABLE IF EXISTS ONLY public.book DROP CONSTRAINT IF EXISTS book_author_id_fkey;
      DROP INDEX IF EXISTS public.loan_number;
      DROP INDEX IF EXISTS public.book_title;
      DROP INDEX IF EXISTS public.book_recent;
      ALTER TABLE IF EXISTS ONLY public.loan DROP CONSTRAINT IF EXISTS loan_pkey;
      ALTER TABLE IF EXISTS ONLY public.book DROP CONSTRAINT IF EXISTS book_pkey;
      ALTER TABLE IF EXISTS ONLY public.book
          DROP CONSTRAINT IF EXISTS book_author_id_title_key;
      ALTER TABLE IF EXISTS ONLY public.author DROP CONSTRAINT IF EXISTS author_pkey;
      ALTER TABLE IF EXISTS ONLY public.author DROP CONSTRAINT IF EXISTS author_email_key;
      ALTER TABLE IF EXISTS public.loan ALTER COLUMN number DROP DEFAULT;
      ALTER TABLE IF EXISTS public.author ALTER COLUMN id DROP DEFAULT;
      DROP TABLE IF EXISTS public.visit;
      DROP SEQUENCE IF EXISTS public.loan_number_seq;
      DROP TABLE IF EXISTS public.loan;
      DROP TABLE IF EXISTS public.book;
      DROP SEQUENCE IF EXISTS public.author_id_seq;
      DROP TABLE IF EXISTS public.author;
      """;

  private final PostgresNode node = new PostgresNode();
  private final Replica peer =
      Replica.open(
          ReplicaConfig.memory(new ActorId(0, 2)),
          new HybridClock(() -> System.currentTimeMillis() / 1000 << 32));
  private final WireClient client = WireClient.logIn(node.port(), "admin");

  @BeforeEach
  void enableClusterDdl() {
    node.store().setDdlMode(Deadline.NONE, Ddl.CLUSTER);
    peer.setDdlMode(Ddl.CLUSTER);
  }

  @AfterEach
  void close() {
    client.close();
    node.close();
    peer.close();
  }

  private static String dump() {
    try (InputStream file = DumpTest.class.getResourceAsStream("/dump.sql")) {
      return new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Sends the statements one by one, each `COPY` followed by its rows.
  ///
  /// @return the errors and notices that the client received
  private List<String> load(String dump) {
    var messages = new ArrayList<String>();
    var statement = new StringBuilder();
    List<String> lines =
        dump.lines()
            .filter(line ->
                !line.startsWith("--")
                    && !line.startsWith("\\restrict")
                    && !line.startsWith("\\unrestrict"))
            .toList();
    for (int i = 0; i < lines.size(); i++) {
      statement.append(lines.get(i)).append('\n');
      if (!lines.get(i).endsWith(";")) {
        continue;
      }
      String sql = statement.toString().strip();
      statement.setLength(0);
      client.add('Q', new WireClient.Body().text(sql)).send();
      if (sql.startsWith("COPY")) {
        assertThat(client.next()).as(sql).isEqualTo("G");
        while (!lines.get(++i).equals("\\.")) {
          client.add('d', new WireClient.Body().plain(lines.get(i) + "\n"));
        }
        client.add('c', new WireClient.Body()).send();
      }
      client.untilReady().stream()
          .filter(response -> response.startsWith("E") || response.startsWith("N"))
          .forEach(response -> messages.add(response + " " + sql.lines().findFirst().orElse("")));
    }
    return messages;
  }

  private void replicateToPeer() {
    node.store()
        .versionVector()
        .forEach((actor, versions) -> {
          var changesets = new ArrayList<Changeset>();
          node.store()
              .read(
                  List.of(new Need.Whole(actor, VersionRange.of(1, versions.head().value()))),
                  changesets::add);
          assertThat(peer.apply(changesets).parked()).isEmpty();
        });
  }

  private List<String> queryPeer(String sql) {
    return peer.<List<String>, RuntimeException>transact(
            session -> {
              var rows = new ArrayList<String>();
              try (var row = session.prepare(sql)) {
                while (row.step()) {
                  rows.add(String.valueOf(row.columnText(0)));
                }
              }
              return rows;
            })
        .value();
  }

  private void assertPeerHasDump() {
    replicateToPeer();
    assertThat(queryPeer("SELECT name || '|' || born FROM author ORDER BY id"))
        .containsExactly("Ida|1970-02-03", "null");
    assertThat(queryPeer("SELECT title FROM book JOIN author ON author.id = author_id"))
        .containsExactly("Tea", "Two\nlines; and more");
    assertThat(queryPeer("SELECT reader FROM loan"))
        .containsExactly("11111111-2222-3333-4444-555555555555");
    assertThat(
            queryPeer(
                "SELECT name FROM sqlite_schema WHERE name LIKE 'book_%' "
                    + "AND type = 'index' AND sql IS NOT NULL ORDER BY name"))
        .containsExactly("book_recent", "book_title");
    assertThat(queryPeer("SELECT name FROM sqlite_schema WHERE name = 'visit'")).isEmpty();
  }

  @Test
  void loadsDumpAndReloadsItWithClean() {
    assertThat(load(dump())).hasSize(4).allMatch(message -> message.startsWith("N"));
    assertPeerHasDump();
    assertThat(client.query("INSERT INTO author (name) VALUES ('New') RETURNING id < 1 << 31"))
        .contains("D(t)");
    assertThat(client.query("INSERT INTO loan (book_id) VALUES (1) RETURNING number > 1"))
        .contains("D(t)");
    assertThat(client.query("INSERT INTO book (author_id, title) VALUES (99, 'Lost')"))
        .containsExactly("E 23503", "Z I");
    assertThat(load(CLEAN + dump())).hasSize(4).allMatch(message -> message.startsWith("N"));
    assertPeerHasDump();
  }

  @Test
  void loadsDumpIntoLocalTablesInLocalDdlMode() {
    node.store().setDdlMode(Deadline.NONE, Ddl.LOCAL);
    for (String dump : List.of(dump(), CLEAN + dump())) {
      assertThat(load(dump)).allMatch(message -> message.startsWith("N"));
      assertThat(
              client.query(
                  "SELECT title FROM book JOIN author ON author.id = author_id"
                      + " WHERE title = 'Tea'"))
          .contains("D(Tea)");
      assertThat(client.query("INSERT INTO book (author_id, title) VALUES (99, 'Lost')"))
          .containsExactly("E 23503", "Z I");
    }
    replicateToPeer();
    assertThat(queryPeer("SELECT name FROM sqlite_schema WHERE name = 'book'")).isEmpty();
  }

  @Test
  void loadsDumpInSingleTransaction() {
    client.query("BEGIN");
    assertThat(load(dump())).hasSize(4).allMatch(message -> message.startsWith("N"));
    assertThat(client.query("COMMIT")).containsExactly("C COMMIT", "Z I");
    assertPeerHasDump();
  }
}
