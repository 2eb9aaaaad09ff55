package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TableUpdatesTest {
  @TempDir private Path directory = Path.of("");

  private LiveNode node;

  @BeforeEach
  void begin() {
    node = new LiveNode(directory, 1);
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void publishesKeysOfWrittenAndDeletedRows() {
    var tests = node.updates("tests");
    var wide = node.updates("wide");
    assertThat(tests.lines()).isEmpty();
    node.write(
        "INSERT INTO tests VALUES (1, 'a'), (2, 'b')", "INSERT INTO wide VALUES (x'01', 'k', 1)");
    assertThat(tests.lines())
        .containsExactly("{\"notify\":[\"update\",[1]]}", "{\"notify\":[\"update\",[2]]}");
    assertThat(wide.lines()).containsExactly("{\"notify\":[\"update\",[[1],\"k\"]]}");
    node.write("DELETE FROM tests WHERE id = 1");
    assertThat(tests.lines()).containsExactly("{\"notify\":[\"delete\",[1]]}");
    assertThat(wide.lines()).isEmpty();
  }

  @Test
  void doesNotPublishNoOpWrite() {
    node.write("INSERT INTO tests VALUES (1, 'a')");
    var subscriber = node.updates("tests");
    node.write("UPDATE tests SET text = 'a'");
    assertThat(subscriber.lines()).isEmpty();
  }

  @Test
  void rowInsertedAndDeletedTogetherIsPublishedAsDelete() {
    var subscriber = node.updates("tests");
    node.write("INSERT INTO tests VALUES (1, 'a')", "DELETE FROM tests");
    assertThat(subscriber.lines()).containsExactly("{\"notify\":[\"delete\",[1]]}");
  }

  @Test
  void allSubscribersOfTableReceiveSameEvents() {
    var one = node.updates("tests");
    var other = node.updates("tests");
    assertThat(one.subscription().id()).isEqualTo(other.subscription().id());
    node.write("INSERT INTO tests VALUES (1, 'a')");
    assertThat(one.lines()).isEqualTo(other.lines()).hasSize(1);
  }

  @Test
  void rejectsTableThatIsNotReplicated() {
    assertThatThrownBy(() -> node.updates("nope"))
        .isInstanceOfSatisfying(
            SubscriptionRejectedException.class,
            rejected ->
                assertThat(rejected.message()).isEqualTo("table not found in schema: nope"));
  }

  @Test
  void keyChangeOrDropEndsOnlyThatTablesStreams() {
    node.write("INSERT INTO tests VALUES (1, 'a')", "INSERT INTO wide VALUES (x'', '', 1)");
    var longer = node.updates("tests");
    var dropped = node.updates("wide");
    var query = node.subscribe("SELECT count(*) FROM parent");
    query.lines();
    node.replaceSchema(
        """
        CREATE TABLE tests(id INTEGER NOT NULL, text TEXT NOT NULL DEFAULT '',
            PRIMARY KEY (id, text));
        CREATE TABLE parent(id INTEGER PRIMARY KEY NOT NULL, name TEXT);
        """);
    String end =
        "{\"error\":\"a schema change dropped the table or altered its primary key:"
            + " read the table again\"}";
    assertThat(longer.lines()).containsExactly(end);
    assertThat(dropped.lines()).containsExactly(end);
    node.write("INSERT INTO parent VALUES (1, 'a')");
    assertThat(query.lines()).containsExactly("{\"change\":[\"update\",1,[1],1]}");
    assertThat(node.updates("tests").lines()).isEmpty();
  }

  @Test
  void slowSubscriberReceivesLostUpdatesError() {
    var slow = node.updates("wide");
    for (int i = 0; i < 45; i++) {
      node.write("INSERT INTO wide VALUES (x'', '" + i + "x".repeat(200_000) + "', 1)");
      node.live().awaitPublished();
    }
    assertThat(slow.lines()).singleElement().asString().startsWith("{\"error\":\"updates were");
    assertThat(slow.events().isEnded()).isTrue();
  }
}
