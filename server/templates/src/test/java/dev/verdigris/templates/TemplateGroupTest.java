package dev.verdigris.templates;

import static dev.verdigris.templates.TemplateStatus.State.CURRENT;
import static dev.verdigris.templates.TemplateStatus.State.FAILING;
import static dev.verdigris.templates.TemplateStatus.State.PENDING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import dev.verdigris.client.VerdigrisClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs templates without queries, which need no node, on a simulated clock. The proxy is a script
/// that loads all `.conf` files, and rejects the word `bad`.
class TemplateGroupTest {
  private static final QuerySource NO_NODE =
      new HttpQuerySource(new VerdigrisClient(URI.create("http://127.0.0.1"), null));
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final String VALIDATE = "if grep -s bad *.conf >&2; then exit 1; fi";
  private static final String RELOAD =
      "echo >>runs; test ! -e stopped || exit 7; " + VALIDATE + "; cat *.conf >loaded";

  enum Check {
    NONE,
    IN_PLACE,
    CANDIDATE
  }

  @TempDir private Path directory;
  private Check check = Check.NONE;
  private String validate = VALIDATE;
  private String reload = RELOAD;

  @SuppressWarnings("NullAway.Init") // Each test starts it.
  private TemplateGroup group;

  private long now;
  private long edits;

  @BeforeEach
  void createSources() throws IOException {
    edit("a", "a1");
    edit("b", "b1");
    Files.createFile(file("runs"));
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  private List<String> shell(String script) {
    return List.of("sh", "-c", "cd \"$0\"; " + script, directory.toString());
  }

  private Template template(String name) {
    List<String> words =
        switch (check) {
          case NONE -> List.of();
          case IN_PLACE -> shell(validate);
          case CANDIDATE -> shell("! grep bad {candidate} >&2");
        };
    return new Template(
        file(name + ".rhai"),
        file(name + ".conf"),
        words,
        shell(reload),
        Delays.DEFAULT,
        Duration.ofMinutes(1),
        INTERVAL);
  }

  /// Also serves as a restart, because the new group knows only what is on disk.
  private void start(String... names) throws InterruptedException {
    group =
        new TemplateGroup(
            Stream.of(names).map(this::template).map(TemplateStatus::starting).toList(),
            _ -> NO_NODE,
            new TemplateListener() {},
            () -> now);
    group.step();
  }

  private void edit(String name, String text) throws IOException {
    Path source = Files.writeString(file(name + ".rhai"), text);
    Files.setLastModifiedTime(source, FileTime.fromMillis(++edits * 1000));
  }

  /// Edits a source, and lets the time pass that the group needs to render it.
  private void change(String name, String text) throws Exception {
    edit(name, text);
    pass(Duration.ofMillis(1500));
  }

  private void pass(Duration time) throws InterruptedException {
    for (long end = now + time.toNanos(); now < end; ) {
      now += LiveTemplate.POLL_INTERVAL.toNanos();
      group.step();
    }
  }

  private void passLongestBackoff() throws InterruptedException {
    pass(RenderDebouncer.RETRY_LONGEST.plus(INTERVAL));
  }

  private List<TemplateStatus.State> states() {
    return group.status().stream().map(TemplateStatus::state).toList();
  }

  private String problem() {
    return Objects.requireNonNull(group.status().getFirst().problem()).reason();
  }

  private long runs() throws IOException {
    return Files.size(file("runs"));
  }

  @ParameterizedTest
  @EnumSource
  void rejectedContentIsWithdrawnAcrossRestarts(Check kind) throws Exception {
    check = kind;
    start("a");
    pass(INTERVAL);

    change("a", "bad 1");
    assertThat(file("a.conf")).hasContent("a1");
    assertThat(problem()).endsWith("a.conf ended with exit status 1: bad 1");

    start("a");
    change("a", "bad 2");
    assertThat(file("a.conf")).hasContent("a1");
    pass(INTERVAL);
    assertThat(file("a.conf")).hasContent("a1");
    assertThat(file(".a.conf.previous")).hasContent("a1");
    assertThat(states()).containsExactly(FAILING);

    change("a", "a2");
    pass(INTERVAL);
    assertThat(file("loaded")).hasContent("a2");
    assertThat(states()).containsExactly(CURRENT);
  }

  @ParameterizedTest
  @EnumSource
  void stoppedProxyFindsCurrentContentAndIsReloadedAfterRestart(Check kind) throws Exception {
    check = kind;
    start("a");
    Files.createFile(file("stopped"));
    change("a", "a2");
    pass(INTERVAL);
    assertThat(file("a.conf")).hasContent("a2");

    start("a");
    assertThat(file("a.conf")).hasContent("a2");
    assertThat(problem()).endsWith("exit status 7");

    Files.delete(file("stopped"));
    passLongestBackoff();
    assertThat(file("loaded")).hasContent("a2");
    assertThat(states()).containsExactly(CURRENT);
  }

  @ParameterizedTest
  @EnumSource
  void rejectedFileDoesNotHoldBackAnotherWithTheSameCommand(Check kind) throws Exception {
    check = kind;
    start("a", "b");
    pass(INTERVAL);

    edit("a", "bad");
    change("b", "b2");

    assertThat(file("loaded")).hasContent("a1b2");
    assertThat(states()).containsExactly(FAILING, CURRENT);
  }

  @ParameterizedTest
  @EnumSource
  void filesThatChangeTogetherCauseOneRun(Check kind) throws Exception {
    check = kind;
    start("a", "b");
    pass(INTERVAL);
    edit("a", "a2");
    change("b", "b2");
    pass(INTERVAL);

    assertThat(file("loaded")).hasContent("a2b2");
    assertThat(runs()).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource
  void restartRunsNoCommandIfTheFileIsCurrent(Check kind) throws Exception {
    check = kind;
    start("a");
    start("a");

    assertThat(runs()).isEqualTo(1);
    assertThat(states()).containsExactly(CURRENT);
  }

  @ParameterizedTest
  @EnumSource
  void overwrittenOrDeletedFileIsRestoredAndReloaded(Check kind) throws Exception {
    check = kind;
    start("a", "b");
    pass(INTERVAL);

    Files.writeString(file("a.conf"), "A1");
    Files.delete(file("b.conf"));
    Files.writeString(file("loaded"), "A1");
    pass(LiveTemplate.POLL_INTERVAL);

    assertThat(file("loaded")).hasContent("a1b1");
    assertThat(file(".a.conf.previous")).hasContent("a1");
  }

  @ParameterizedTest
  @EnumSource
  void lastGoodVersionSurvivesDeletionOfTheFile(Check kind) throws Exception {
    check = kind;
    start("a");
    Files.delete(file("a.conf"));
    edit("a", "bad");

    start("a");

    assertThat(file("a.conf")).hasContent("a1");
  }

  @ParameterizedTest
  @EnumSource
  void editedFileIsRestoredWhileRenderingFails(Check kind) throws Exception {
    check = kind;
    start("a");
    change("a", "<% for");

    Files.writeString(file("a.conf"), "foreign");
    Files.writeString(file("loaded"), "foreign");
    pass(INTERVAL);
    assertThat(file("loaded")).hasContent("a1");

    Files.delete(file("a.conf"));
    start("a");
    assertThat(file("a.conf")).hasContent("a1");
  }

  @ParameterizedTest
  @EnumSource
  void rejectedContentDoesNotReturnWhileTheProxyIsStopped(Check kind) throws Exception {
    check = kind;
    start("a");
    change("a", "bad");
    pass(INTERVAL);

    Files.createFile(file("stopped"));
    start("a");
    passLongestBackoff();
    assertThat(file("a.conf")).hasContent("a1");
    assertThat(file(".a.conf.rejected")).hasContent("bad");

    change("a", "a2");
    pass(INTERVAL);
    assertThat(file("a.conf")).hasContent("a2");

    Files.delete(file("stopped"));
    passLongestBackoff();
    assertThat(file(".a.conf.rejected")).doesNotExist();
  }

  @ParameterizedTest
  @EnumSource
  void rejectedFileOfEarlierReleaseIsReplacedByItsPreviousVersion(Check kind) throws Exception {
    check = kind;
    edit("a", "bad");
    Files.writeString(file("a.conf"), "bad");
    Files.writeString(file(".a.conf.previous"), "a1");

    start("a");
    passLongestBackoff();

    assertThat(file("a.conf")).hasContent("a1");
    assertThat(file(".a.conf.previous")).hasContent("a1");
  }

  @Test
  void contentIsNotAcceptedIfItWasReplacedDuringItsCheck() throws Exception {
    check = Check.IN_PLACE;
    validate = "test ! -e other || mv other a.conf; " + VALIDATE;
    start("a");

    Files.writeString(file("other"), "a1");
    change("a", "bad");
    passLongestBackoff();

    assertThat(file("a.conf")).hasContent("a1");
  }

  @Test
  void addedCheckWithdrawsWhatTheCommandFailedToReject() throws Exception {
    reload = "true";
    start("a");
    change("a", "bad");
    pass(INTERVAL);

    check = Check.IN_PLACE;
    start("a");

    assertThat(file("a.conf")).hasContent("a1");
    assertThat(problem()).endsWith(": bad");
  }

  @Test
  void checkThatRejectsEverythingLeavesTheFileAsItWas() throws Exception {
    start("a");
    change("a", "a2");
    pass(INTERVAL);
    Files.writeString(file("other.conf"), "bad");

    check = Check.IN_PLACE;
    start("a");
    assertThat(file("a.conf")).hasContent("a2");
    change("a", "a3");
    assertThat(file("a.conf")).hasContent("a2");
  }

  @Test
  void intervalDelaysOnlyTheCommandAndAppliesTheLastChange() throws Exception {
    start("a");
    change("a", "a2");
    change("a", "a3");
    assertThat(file("a.conf")).hasContent("a3");
    assertThat(file("loaded")).hasContent("a1");
    assertThat(states()).containsExactly(PENDING);

    pass(INTERVAL.minusSeconds(3));
    assertThat(file("loaded")).hasContent("a3");
    assertThat(runs()).isEqualTo(2);

    pass(INTERVAL);
    change("a", "a4");
    assertThat(file("loaded")).hasContent("a4");
  }

  @Test
  void checkedContentIsLoadedAlthoughItsSuccessorIsRejected() throws Exception {
    check = Check.IN_PLACE;
    start("a");
    change("a", "a2");
    change("a", "bad");
    passLongestBackoff();

    assertThat(file("loaded")).hasContent("a2");
    assertThat(runs()).as("retries of the check cause no reload").isEqualTo(2);
  }

  @Test
  void uncheckedFileOfKilledProcessIsWithdrawnEvenIfRenderingFails() throws Exception {
    check = Check.IN_PLACE;
    start("a");
    var killed = new Target(template("a"));
    killed.begin(Content.of("bad"));
    killed.write(Content.of("bad"));
    edit("a", "<% for");

    start("a");

    assertThat(file("a.conf")).hasContent("a1");
  }

  @Test
  void rejectedFirstVersionLeavesNoFileAndSparesAHandwrittenOne() throws Exception {
    check = Check.IN_PLACE;
    edit("a", "bad");
    start("a");
    assertThat(file("a.conf")).doesNotExist();

    Files.writeString(file("a.conf"), "by hand");
    passLongestBackoff();
    assertThat(file("a.conf")).hasContent("by hand");
  }

  @Test
  void filesThatAreValidOnlyTogetherAreRetriedTogether() throws Exception {
    reload = "test $(tr -d a <a.conf) = $(tr -d b <b.conf) && cat *.conf >loaded";
    start("a", "b");
    change("a", "a2");
    passLongestBackoff();
    assertThat(states()).containsExactly(FAILING, CURRENT);

    change("b", "b2");
    passLongestBackoff();
    assertThat(file("loaded")).hasContent("a2b2");
  }

  @Test
  void changedCommandRunsForUnchangedFile() throws Exception {
    reload = "true";
    start("a");
    reload = RELOAD;
    start("a");

    assertThat(file("loaded")).hasContent("a1");
  }

  @Test
  void commandThatUsesItsTargetRunsForEachFile() throws Exception {
    reload = "cat \"$VERDIGRIS_TARGET\" >>loaded";
    start("a", "b");

    assertThat(file("loaded")).hasContent("a1b1");
  }

  @Test
  void commandThatUsesItsTargetThroughAnotherProgramRunsForEachFile() throws Exception {
    Files.writeString(file("inner"), "cat \"$VERDIGRIS_TARGET\" >>loaded");
    reload = "sh inner";
    start("a", "b");

    assertThat(file("loaded")).hasContent("a1b1");
    assertThat(states()).containsExactly(CURRENT, CURRENT);
  }

  @Test
  void firstVersionIsKeptIfTheProxyStartedWithItAndRejectsTheNext() throws Exception {
    Files.createFile(file("stopped"));
    start("a");
    Files.delete(file("stopped"));
    edit("a", "bad");
    start("a");

    assertThat(file("a.conf")).hasContent("a1");
    assertThat(states()).containsExactly(FAILING);
  }

  @Test
  void templateCannotOverwriteItsSource() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Template(file("a.rhai"), file("./a.rhai"), List.of()))
        .withMessageContaining("would overwrite");
  }

  @Test
  void commandThatMovesItsFileIsReportedAndBacksOff() throws Exception {
    reload = "echo >>runs; mv a.conf loaded";
    start("a");
    pass(Duration.ofHours(1));

    assertThat(problem()).contains("let it work on a copy");
    assertThat(runs()).isLessThan(16);
  }

  @Test
  void secondWriterIsReportedAndDoesNotCauseEndlessReloads() throws Exception {
    start("a");
    for (int i = 0; i < 1200; i++) {
      Files.writeString(file("a.conf"), "foreign " + i);
      pass(LiveTemplate.POLL_INTERVAL);
      if (i >= EditBackoff.PROMPT_EDITS_MAX) {
        assertThat(states()).containsExactly(FAILING);
      }
    }
    assertThat(problem()).startsWith("another program keeps changing");
    assertThat(runs()).isLessThan(20);

    passLongestBackoff();
    assertThat(file("loaded")).hasContent("a1");
    assertThat(states()).containsExactly(CURRENT);
  }

  @Test
  void hangingCommandDelaysTheCommandOfAnotherGroupButNotItsFile() throws Exception {
    reload = "mkfifo go; read x <go";
    Template hanging = template("b");
    reload = RELOAD;

    try (var other = new LiveTemplates(_ -> NO_NODE, new TemplateListener() {})) {
      other.run(List.of(hanging));
      await().until(() -> Files.exists(file("go")));
      start("a");
      change("a", "a2");
      assertThat(file("a.conf")).hasContent("a2");
      assertThat(runs()).isZero();
      Files.writeString(file("go"), "\n");
    }

    pass(LiveTemplate.POLL_INTERVAL);
    assertThat(file("loaded")).hasContent("a2b1");
  }

  @Test
  void differentCommandsDoNotOverlap() throws Exception {
    reload = "mkdir running || touch overlap; sleep 0.2; rmdir running";
    Template first = template("a");
    reload += "; true";

    try (var live = new LiveTemplates(_ -> NO_NODE, new TemplateListener() {})) {
      live.run(List.of(first, template("b")));
      await()
          .until(() -> live.status().values().stream().allMatch(each -> each.state() == CURRENT));
    }

    assertThat(file("overlap")).doesNotExist();
  }

  @Test
  void stripsByteOrderMarkFromTemplate() throws Exception {
    edit("a", "\ufeffuser nginx;\n");
    start("a");

    assertThat(file("a.conf")).hasContent("user nginx;\n");
  }
}
