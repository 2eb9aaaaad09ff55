package dev.verdigris.templates;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The hidden files beside an output file, which keep its last good version and the state of its
/// command across restarts. The process may be killed between any two operations.
///
/// | File | Content |
/// |---|---|
/// | `.NAME.accepted` | a copy of the content in place, once the check or the command has accepted it |
/// | `.NAME.previous` | the last good version before the latest change |
/// | `.NAME.rejected` | the content that was last rejected, until the template is current again |
/// | `.NAME.state` | empty from a change until the command succeeds; then a hash of check and command |
///
/// Without a check and a command, every version is good, and only `.NAME.previous` is kept. A pipe or
/// a terminal has none of these files.
final class SavedVersions {
  static final String PREVIOUS = "previous";
  private static final String ACCEPTED = "accepted";
  private static final String OBSOLETE = "obsolete";
  private static final String REJECTED = "rejected";
  private static final String STATE = "state";

  private final OutputFile output;
  private final boolean hasCheck;
  private final boolean isJudged;
  private final byte[] appliedState;

  SavedVersions(Template template, OutputFile output) {
    this.output = output;
    this.hasCheck = !template.check().isEmpty();
    this.isJudged = hasCheck || !template.command().isEmpty();
    Content commands = Content.of(List.of(template.check(), template.command()).toString());
    this.appliedState = (commands.digest().sha256() + "\n").getBytes(StandardCharsets.US_ASCII);
  }

  /// Returns whether the check and the command have succeeded for `content`, with no change since.
  boolean isApplied(Digest content) throws IOException {
    if (!isJudged) {
      return true;
    }
    Path state = output.sibling(STATE);
    return Files.exists(state)
        && Arrays.equals(Files.readAllBytes(state), appliedState)
        && content.matches(output.sibling(ACCEPTED));
  }

  /// Returns whether the file in place may be one whose check has not finished.
  boolean isUnchecked() throws IOException {
    return hasCheck
        && Files.exists(output.sibling(STATE))
        && !Files.exists(output.sibling(ACCEPTED));
  }

  /// Returns whether the output file differs from the accepted version.
  boolean isDisplaced() throws IOException {
    Content accepted = read(ACCEPTED);
    return accepted != null && !output.holds(accepted.digest());
  }

  /// Records that the check and the command must run for `content`, which the output file already has.
  ///
  /// @return whether that is the last good version, so that the previous one is older
  boolean beginRerun(Content content) throws IOException {
    if (output.isStream()) {
      return false;
    }
    if (hasCheck && !Files.exists(output.sibling(STATE))) {
      recordAccepted(content); // a file that was there before counts as good
    }
    markPending();
    if (content.digest().matches(output.sibling(ACCEPTED))) {
      return true;
    }
    retireAccepted();
    return false;
  }

  /// Saves the last good version, and records that the command must run. Precedes every change of
  /// the output file.
  void beginChange() throws IOException {
    if (output.isStream()) {
      return;
    }
    Path file = output.path();
    // Nothing is known about a file that was there before, so it counts as good. So does the first
    // version without a check, with which a proxy may have started after the command had failed.
    boolean isUnjudged =
        !Files.exists(output.sibling(STATE))
            || (!hasCheck && !Files.exists(output.sibling(PREVIOUS)));
    if (isUnjudged && !Files.exists(output.sibling(ACCEPTED)) && Files.exists(file)) {
      Files.copy(
          file,
          output.sibling(PREVIOUS),
          StandardCopyOption.REPLACE_EXISTING,
          StandardCopyOption.COPY_ATTRIBUTES);
    }
    markPending();
    retireAccepted();
  }

  private void markPending() throws IOException {
    Path state = output.sibling(STATE);
    if (!isJudged) {
      deleteState();
    } else if (!Files.exists(state) || Files.size(state) > 0) {
      writeState(new byte[0]);
    }
  }

  private void retireAccepted() throws IOException {
    Path accepted = output.sibling(ACCEPTED);
    if (Files.exists(accepted)) {
      Path previous = output.sibling(PREVIOUS);
      if (Files.exists(previous)) {
        Files.move(previous, output.sibling(OBSOLETE), StandardCopyOption.REPLACE_EXISTING);
      }
      Files.move(accepted, previous);
    }
  }

  /// Deletes the version that [#beginChange] has displaced. Freeing its blocks can take milliseconds,
  /// so this follows the write.
  void deleteObsolete() throws IOException {
    if (!output.isStream()) {
      Files.deleteIfExists(output.sibling(OBSOLETE));
    }
  }

  /// Returns the version to fall back to during a change, or null if there is none.
  @Nullable Content lastGood() throws IOException {
    return read(PREVIOUS);
  }

  private @Nullable Content read(String suffix) throws IOException {
    try {
      return isJudged && !output.isStream()
          ? new Content(Files.readAllBytes(output.sibling(suffix)))
          : null;
    } catch (NoSuchFileException _) {
      return null;
    }
  }

  /// Records that `content`, which is in place, is good.
  void recordAccepted(Content content) throws IOException {
    if (isJudged && !output.isStream() && !content.digest().matches(output.sibling(ACCEPTED))) {
      output.replace(output.sibling(ACCEPTED), content);
    }
  }

  /// Keeps a copy of content that the check or the command has rejected.
  void recordRejected(Content content) throws IOException {
    if (!output.isStream() && !isRejected(content.digest())) {
      output.replace(output.sibling(REJECTED), content);
    }
  }

  boolean isRejected(Digest content) throws IOException {
    return content.matches(output.sibling(REJECTED));
  }

  void deleteRejected() throws IOException {
    if (!output.isStream()) {
      Files.deleteIfExists(output.sibling(REJECTED));
    }
  }

  /// Records that the command has succeeded for the accepted content.
  void recordApplied() throws IOException {
    if (isJudged && !output.isStream()) {
      writeState(appliedState);
    }
  }

  /// Forgets a change that has left no file, so that a file that appears later counts as good.
  void deleteState() throws IOException {
    Files.deleteIfExists(output.sibling(STATE));
  }

  /// Needs no `fsync`, because an incomplete state only makes the command run again. The file is
  /// re-created, because another user may own it.
  private void writeState(byte[] bytes) throws IOException {
    Path state = output.sibling(STATE);
    OutputFile.createDirectoryOf(state);
    Files.deleteIfExists(state);
    Files.write(state, bytes, StandardOpenOption.CREATE_NEW);
  }
}
