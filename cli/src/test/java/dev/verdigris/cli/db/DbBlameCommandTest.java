package dev.verdigris.cli.db;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.admin.BlameReply;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests how `db blame` prints a reply.
class DbBlameCommandTest {
  @Test
  void deletedKeyPointsToTheHistoryOfTheNodeThatDeletedIt() {
    var deletion =
        new BlameReply.Write("actor", false, "10.0.0.2:8787", "b", 7, "2026-03-02T09:14:07.512Z");
    var reply = new BlameReply("discovery_kv", List.of("k"), 2, deletion, List.of(), List.of());

    assertThat(DbBlameCommand.render(reply))
        .contains("service history --requests --since 2026-03-02T09:13:00Z` on b ");
  }

  @Test
  void notesFollowTheCellsWithoutControlCharacters() {
    var cell = new BlameReply.Cell("login", "ida", 0, null);
    var reply =
        new BlameReply(
            "person",
            List.of(17),
            1,
            null,
            List.of(cell),
            List.of("This row is hidden.", "Key '\033[2J' won."));

    String text = DbBlameCommand.render(BlameReply.fromJson(reply.toJson()));

    assertThat(text)
        .containsSubsequence("login", "'ida'", "\n\nThis row is hidden.\n\nKey '")
        .endsWith("won.\n")
        .doesNotContain("\033");
  }
}
