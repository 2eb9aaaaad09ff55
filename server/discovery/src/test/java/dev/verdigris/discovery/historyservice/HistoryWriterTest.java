package dev.verdigris.discovery.historyservice;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.access.AuditEvent;
import dev.verdigris.access.AuditEvent.Action;
import dev.verdigris.access.AuditEvent.Target;
import dev.verdigris.discovery.history.HistoryEntry;
import dev.verdigris.discovery.history.HistoryEntry.Gap;
import dev.verdigris.discovery.history.HistoryPage;
import dev.verdigris.discovery.history.HistoryQuery;
import dev.verdigris.discovery.history.HistoryQueue;
import dev.verdigris.discovery.history.InstanceChange;
import dev.verdigris.discovery.history.InstanceChange.State;
import dev.verdigris.discovery.history.InstanceChange.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the stored history with a real file and a manual clock.
class HistoryWriterTest {
  private static final long START = Duration.ofDays(20_000).toMillis();

  @TempDir private Path directory;
  private Path path;
  private long now = START;
  private HistoryQueue queue;
  private HistoryWriter writer;

  @BeforeEach
  void open() {
    start(directory.resolve("history"));
  }

  @AfterEach
  void close() {
    writer.close();
  }

  @Test
  void restartKeepsTheEntriesAndShowsTheGap() throws IOException {
    add("web", "1", false);
    writer.close();
    now += 60_000;
    start(path);
    add("web", "1", true);

    assertThat(field("WEB", "change")).containsExactly("left", "gap", "entered");
    assertThat(read("other"))
        .containsExactly(new Gap(START, now, "this node was not running: it was shut down"));
  }

  @Test
  void gapOfACrashBeginsAtTheLastHeartbeat() throws IOException {
    writer.flush();
    runFor(70);
    Path copy = Files.copy(path, directory.resolve("copy"));
    Files.copy(Path.of(path + "-wal"), Path.of(copy + "-wal"));
    writer.close();
    start(copy);

    assertThat(field("", "since")).containsExactly(START + 60_000);
    assertThat(read("").getFirst().toString()).contains("crashed");
  }

  @Test
  void pauseIsAGapBetweenTheChangesAroundIt() throws IOException {
    add("web", "1", false);
    now += 20_000;
    add("web", "1", true);

    assertThat(field("", "change")).containsExactly("left", "gap", "entered");
  }

  @Test
  void flappingIsSummarizedUntilTheInstanceIsStable() throws IOException {
    flap(50);
    runFor(300);
    flap(1);

    assertThat(field("", "count")).hasSize(13).endsWith(1L, 90L, 1L, 1L);
    assertThat(field("", "between")).endsWith("check 1 is critical", "", "");
  }

  @Test
  void outageDuringFlappingHasItsOwnEntries() throws IOException {
    flap(10);
    long start = now;
    add("web", "1", false);
    runFor(20);
    add("web", "1", true);

    assertThat(field("", "change")).endsWith("flapped", "left", "entered");
    assertThat(field("", "time")).endsWith(start, start + 20_000);
  }

  private void flap(int times) {
    for (int i = 0; i < times; i++) {
      add("web", "1", false);
      runFor(10);
      add("web", "1", true);
      runFor(60);
    }
  }

  @Test
  void similarChangesShareAnEventUnlessThatWouldReorderAnInstance() throws IOException {
    add("web", "1", false);
    add("api", "2", false);
    add("web", "1", true);
    add("web", "1", false);
    runFor(10);
    add("web", "3", false);

    assertThat(field("", "event")).containsExactly(1L, 1L, 3L, 4L, 5L);
  }

  @Test
  void oldestEntriesAreDeletedAtTheSizeLimit() throws IOException {
    for (int i = 0; i < 3_000; i++) {
      add("web", "id" + i, false);
      runFor(i % 100 == 0 ? 2 : 0);
    }

    assertThat(field("", "id")).hasSizeGreaterThan(500).doesNotContain("id0").endsWith("id2999");
    assertThat(writer.read(HistoryQuery.of(""), _ -> true).beginsMillis()).isGreaterThan(START);
    writer.close();
    assertThat(Files.size(path)).isLessThan(160 << 10);
  }

  @Test
  void requestsSurviveARestartWithinTheLimitsOnNumberAndAge() throws IOException {
    for (int i = 0; i < 100; i++) {
      writer.add(new AuditEvent(now, "u" + i, "::1", Action.DELETE_KEYS, Target.named("k"), ""));
    }
    writer.close();
    start(path);

    assertThat(writer.readRequests(HistoryQuery.of(""), _ -> true))
        .extracting(AuditEvent::user)
        .hasSize(56)
        .startsWith("u99");
    assertThat(writer.readRequests(HistoryQuery.of("web"), _ -> true)).isEmpty();
    now += Duration.ofDays(8).toMillis();
    writer.flush();
    assertThat(writer.readRequests(HistoryQuery.of(""), _ -> true)).isEmpty();
  }

  @Test
  void requestsOfABusyProgramDoNotDisplaceThatOfAPerson() throws IOException {
    writer.add(new AuditEvent(now, "ana", "::1", Action.DELETE_KEYS, Target.named("web/*"), ""));
    for (int i = 0; i < 300; i++) {
      writer.add(new AuditEvent(now, "job", "::1", Action.DELETE_KEYS, Target.named("k" + i), ""));
      runFor(2);
      assertThat(writer.readRequests(HistoryQuery.of(""), _ -> true)).hasSizeLessThanOrEqualTo(64);
    }

    assertThat(writer.readRequests(HistoryQuery.of(""), _ -> true))
        .extracting(each -> each.target().name())
        .startsWith("k299", "k298")
        .endsWith("web/*");
  }

  @Test
  void entriesExpire() throws IOException {
    add("web", "1", false);
    now += Duration.ofDays(6).toMillis();
    assertThat(field("", "change")).contains("left");
    now += Duration.ofDays(2).toMillis();
    assertThat(field("", "change")).doesNotContain("left");
  }

  @Test
  void changesBeyondTheQueueBecomeAGap() throws IOException {
    for (int i = 0; i < 500; i++) {
      add("web", "id" + i, false);
    }

    assertThat(field("", "change")).hasSize(501 - (int) queue.dropped()).endsWith("left", "gap");
  }

  @Test
  void changesThatCannotBeWrittenBecomeAGap() throws IOException {
    writer.close();
    start(directory.resolve("missing/history"));
    add("web", "1", false);
    runFor(10);
    Files.createDirectory(directory.resolve("missing"));
    add("web", "1", true);

    assertThat(field("", "change")).containsExactly("gap", "entered");
    assertThat(field("", "since")).startsWith(START);
    assertThat(writer.dropped.sum()).isOne();
  }

  @Test
  void damagedFileIsReplaced() throws IOException {
    Files.writeString(path, "damaged ".repeat(1_000));
    runFor(2);
    add("web", "1", false);

    assertThat(field("", "reason"))
        .containsExactly("the history file was damaged, and was replaced", "check 1 is critical");
  }

  @Test
  void pagesContainEachVisibleEntryOfThePeriodOnce() throws IOException {
    for (int i = 0; i < 8; i++) {
      add("web", "id" + i, false);
      now++;
    }
    var ids = new ArrayList<Object>();
    long cursor = 0;
    do {
      HistoryPage page =
          writer.read(
              new HistoryQuery("web", "HOST", START + 1, START + 6, cursor, 2),
              each -> !each.id().equals("id3"));
      page.entries().forEach(each -> ids.add(HistoryReply.Entry.of(each).toJson().get("id")));
      cursor = page.next();
    } while (cursor != 0);

    assertThat(ids).containsExactly("id6", "id5", "id4", "id2", "id1");
  }

  private void start(Path file) {
    path = file;
    queue = new HistoryQueue(64 << 10);
    queue.start(now);
    writer =
        new HistoryWriter(path, new HistoryConfig(Duration.ofDays(7), 128 << 10), queue, () -> now);
  }

  private void runFor(int seconds) {
    for (long end = now + seconds * 1_000L; now < end; writer.flush()) {
      now += HistoryWriter.FLUSH_INTERVAL.toMillis();
    }
  }

  private void add(String service, String id, boolean isReturned) {
    queue.add(
        now,
        () ->
            new InstanceChange(
                now,
                new Subject(service, "host", id, "dc1"),
                "10.0.0.1:80",
                isReturned ? State.LEFT_OUT : State.RETURNED,
                isReturned ? State.RETURNED : State.LEFT_OUT,
                isReturned ? "current" : "none",
                isReturned ? "no check is critical" : "check " + id + " is critical",
                ""));
  }

  /// Returns the oldest entry first.
  private List<HistoryEntry> read(String service) throws IOException {
    return writer.read(HistoryQuery.of(service), _ -> true).entries().reversed();
  }

  private List<Object> field(String service, String name) throws IOException {
    return read(service).stream()
        .map(each -> HistoryReply.Entry.of(each).toJson().get(name))
        .toList();
  }
}
