package dev.verdigris.cli.db;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.admin.BlameReply;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests how `db blame` prints a reply.
class DbBlameCommandTest {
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
