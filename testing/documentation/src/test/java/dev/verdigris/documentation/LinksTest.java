package dev.verdigris.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the links between Markdown pages, and the pages that messages and comments refer to.
class LinksTest {
  private static final Pattern PAGE_PATH = Pattern.compile("(?<![\\w/])docs/[\\w/-]+\\.md");

  @Test
  void allLinksResolve() throws IOException {
    assertThat(LinkChecker.brokenLinks(Repository.ROOT)).isEmpty();
  }

  @Test
  void anIndexLinksToEveryPageOfTheManual() throws IOException {
    Path docs = Repository.ROOT.resolve("docs");
    var listed = new HashSet<>(LinkChecker.linkedFiles(docs.resolve("README.md")));
    listed.addAll(LinkChecker.linkedFiles(docs.resolve("internals/README.md")));
    assertThat(Repository.files(docs, ".md"))
        .filteredOn(page -> !page.endsWith("README.md"))
        .isNotEmpty()
        .filteredOn(page -> !listed.contains(docs.resolve(page)))
        .as("pages that neither docs/README.md nor docs/internals/README.md lists")
        .isEmpty();
  }

  @Test
  void pagesMentionedInMainCodeExist() throws IOException {
    var mentions = new ArrayList<String>();
    for (Path source : Repository.files(Repository.ROOT, ".java")) {
      if (source.toString().contains("src/main/")) {
        PAGE_PATH
            .matcher(Files.readString(Repository.ROOT.resolve(source)))
            .results()
            .map(MatchResult::group)
            .forEach(page -> mentions.add(source + " -> " + page));
      }
    }
    assertThat(mentions)
        .isNotEmpty()
        .filteredOn(mention -> !Files.exists(Repository.ROOT.resolve(mention.split(" -> ", 2)[1])))
        .isEmpty();
  }

  @Test
  void checkerReportsMissingFilesAndHeadingsButIgnoresCode(@TempDir Path root) throws IOException {
    Files.createDirectory(root.resolve("guides"));
    Files.writeString(
        root.resolve("guides/api.md"),
        """
        # `GET /v1/table_stats`
        ## Limits
        ## Limits
        ```
        # Comment
        ```
        [up](../index.md) [self](#limits-1) [third](#limits-2)
        """);
    Files.writeString(
        root.resolve("index.md"),
        """
        [`route`](guides/api.md#get-v1table_stats) [directory](guides) [web](https://example.org)
        [comment](guides/api.md#comment) ![image](chart.svg) `[code](ignored.md)`

        [reference]: Missing.java
        """);

    assertThat(LinkChecker.brokenLinks(root))
        .containsExactly(
            "guides/api.md -> #limits-2",
            "index.md -> guides/api.md#comment",
            "index.md -> chart.svg",
            "index.md -> Missing.java");
  }
}
