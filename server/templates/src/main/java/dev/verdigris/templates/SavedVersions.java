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
/// | `.NAME.state` | empty from a change until the command succeeds; then a hash of check and command |
///
/// Without a check and a command, every version is good, and only `.NAME.previous` is kept. A pipe or
/// a terminal has none of these files.
final class SavedVersions {
  static final String PREVIOUS = "previous";
  private static final String ACCEPTED = "accepted";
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

  /// Saves the last good version, and records that the command must run. Precedes every change of
  /// the output file.
  ///
  /// @param isReplacing false if the output file already has the new content
  void beginChange(boolean isReplacing) throws IOException {
    if (output.isStream()) {
      return;
    }
    Path state = output.sibling(STATE);
    Path accepted = output.sibling(ACCEPTED);
    Path previous = output.sibling(PREVIOUS);
    boolean hasState = Files.exists(state);
    // Nothing is known about a file that was there before, so it counts as good. If only its
    // command
    // is about to run, an existing previous version is the better fallback.
    if (!hasState
        && !Files.exists(accepted)
        && Files.exists(output.path())
        && (isReplacing || hasCheck)) {
      Files.copy(
          output.path(),
          previous,
          StandardCopyOption.REPLACE_EXISTING,
          StandardCopyOption.COPY_ATTRIBUTES);
    }
    if (!isJudged) {
      deleteState();
    } else if (!hasState || Files.size(state) > 0) {
      writeState(new byte[0]);
    }
    if (Files.exists(accepted)) {
      Files.move(accepted, previous, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /// Returns the version to fall back to during a change, or null if there is none.
  @Nullable Content lastGood() throws IOException {
    try {
      return new Content(Files.readAllBytes(output.sibling(PREVIOUS)));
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
    output.createDirectory();
    Path state = output.sibling(STATE);
    Files.deleteIfExists(state);
    Files.write(state, bytes, StandardOpenOption.CREATE_NEW);
  }
}
