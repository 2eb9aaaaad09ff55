package dev.verdigris.templates;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A template's output file, and how far its content has got: written, checked, or loaded by the
/// command. [Installer] decides the order of the operations. Confined to the group's thread.
final class Target {
  /// Why a target is not current.
  ///
  /// @param message for the operator
  record Failure(Kind kind, String message) {
    enum Kind {
      /// The latest content could not be rendered or written, or the check rejected it.
      NOT_PLACED,
      /// The command fails with the latest content, and succeeds with the last good version.
      REJECTED_BY_COMMAND,
      /// The command has not succeeded for the content in place.
      NOT_LOADED,
      /// The file was changed while the command ran, possibly by the command.
      CHANGED_DURING_COMMAND;

      boolean isContentInPlace() {
        return this == NOT_LOADED || this == CHANGED_DURING_COMMAND;
      }
    }
  }

  private final Template template;
  private final OutputFile output;
  private final SavedVersions versions;

  /// The content that this process has put in place or found there.
  private @Nullable Digest placed;

  private @Nullable Map<String, Object> verifiedStamp;
  private boolean awaitsCommand;

  /// Whether the command had succeeded for the content before the latest change.
  private boolean wasApplied;

  /// Whether the latest change only repeats the check and the command for the last good version.
  private boolean isRerun;

  private boolean isWritten;
  private @Nullable Failure contentFailure;
  private @Nullable Failure commandFailure;
  private boolean hasNewFailure;

  Target(Template template) {
    this.template = template;
    this.output = new OutputFile(template.target());
    this.versions = new SavedVersions(template, output);
  }

  Template template() {
    return template;
  }

  boolean awaitsCommand() {
    return awaitsCommand;
  }

  /// Returns why the target is not current, or null if nothing has failed.
  @Nullable Failure failure() {
    return contentFailure != null ? contentFailure : commandFailure;
  }

  /// Returns whether an operation has failed since the last call.
  boolean takeNewFailure() {
    boolean result = hasNewFailure;
    hasNewFailure = false;
    return result;
  }

  /// Returns whether new content was written, and not withdrawn, since the last call.
  boolean takeWritten() {
    boolean result = isWritten;
    isWritten = false;
    return result;
  }

  /// Returns true once for each change that another program makes to the file.
  boolean pollForEdit() {
    Map<String, Object> stamp = output.stamp();
    if (placed == null || stamp.equals(verifiedStamp)) {
      return false;
    }
    verifiedStamp = stamp;
    return !isIntact();
  }

  /// Returns whether the file still has the content that this process has put in place.
  boolean isIntact() {
    try {
      return placed != null && output.holds(placed);
    } catch (IOException _) {
      return false;
    }
  }

  /// Withdraws a file whose check was cut short when an earlier process was killed.
  void recover() throws IOException {
    if (versions.isUnchecked()) {
      withdraw();
    }
  }

  /// Undoes another program's change while there is no new content.
  void restoreLastGood() throws IOException {
    boolean isEdited = placed != null && !isIntact() && versions.lastGood() != null;
    if (isEdited || versions.isDisplaced()) {
      versions.beginChange();
      wasApplied = false;
      isRerun = false;
      withdraw();
    }
  }

  /// Starts a change to `content`, unless that is already in place and needs no check.
  ///
  /// @return whether the caller must continue with [#write], and then [#accept] or [#withdraw]
  boolean begin(Content content) throws IOException {
    contentFailure = null;
    Digest wanted = content.digest();
    boolean isInPlace = output.holds(wanted);
    if (isInPlace && versions.isApplied(wanted)) {
      placed = wanted;
      awaitsCommand = false;
      commandFailure = null;
      return false;
    }
    if (isInPlace && wanted.equals(placed) && (awaitsCommand || output.isStream())) {
      return false;
    }
    // Only a check can lead to a withdrawal, and reading the files would delay the write.
    wasApplied =
        !template.check().isEmpty() && placed != null && isIntact() && versions.isApplied(placed);
    isRerun = isInPlace && versions.beginRerun(content);
    if (!isInPlace) {
      versions.beginChange();
    }
    awaitsCommand = false;
    isWritten = !isInPlace;
    return true;
  }

  void write(Content content) throws IOException {
    if (!output.holds(content.digest())) {
      output.write(content);
    }
    placed = content.digest();
    verifiedStamp = null;
    versions.deleteObsolete();
  }

  /// Writes `content` beside the file, for a check. The caller deletes it.
  Path writeCandidate(Content content) throws IOException {
    Path candidate = output.sibling("candidate");
    output.replace(candidate, content);
    return candidate;
  }

  /// Keeps the written content, which has passed the check if there is one.
  void accept(Content content) throws IOException {
    if (!template.check().isEmpty()) {
      if (!isIntact()) { // the check may have judged other content
        throw new IOException("another program changed the file while its check ran");
      }
      versions.recordAccepted(content);
    }
    awaitsCommand = !template.command().isEmpty();
    if (!awaitsCommand) {
      versions.recordApplied();
      commandFailure = null;
    }
  }

  /// Returns to the last good version after a check, or removes the file if there is none.
  void withdraw() throws IOException {
    if (isRerun) {
      return;
    }
    if (output.isStream()) {
      placed = null;
      return;
    }
    Content good = versions.lastGood();
    if (good == null) {
      Files.deleteIfExists(output.path());
      versions.deleteState();
      placed = null;
    } else {
      write(good);
      accept(good);
      if (wasApplied) {
        recordLoaded();
      }
    }
  }

  /// Returns the version before the last good one, if a check has just rejected that one itself.
  @Nullable Content olderVersion(Content rejected) throws IOException {
    Content older = isRerun ? versions.lastGood() : null;
    return older == null || older.digest().equals(rejected.digest()) ? null : older;
  }

  /// Records that the check or the command has rejected `content`.
  void reject(Content content, Failure.Kind kind, String message) {
    fail(kind, message);
    try {
      versions.recordRejected(content);
    } catch (IOException _) {
      // The rejection matters more to the operator, and its retry tries to save the copy again.
    }
  }

  /// Returns to the last good version if the command has rejected the content in place before.
  ///
  /// @return whether it did
  boolean withdrawIfRejected() throws IOException {
    Content good = placed != null && versions.isRejected(placed) ? fallback() : null;
    if (good != null) {
      write(good);
    }
    return good != null;
  }

  /// Deletes the copy of rejected content once the target is current.
  void forgetRejection() {
    try {
      versions.deleteRejected();
    } catch (IOException _) {
      // A copy that is left over only delays that content while the command fails.
    }
  }

  /// Returns the version with which the command can be tried after it has failed. There is none if a
  /// check has accepted the content in place.
  @Nullable Content fallback() throws IOException {
    Content good = template.check().isEmpty() ? versions.lastGood() : null;
    return good == null || good.digest().equals(placed) ? null : good;
  }

  /// Returns the content in place, or null if another program has changed it.
  @Nullable Content read() throws IOException {
    if (!isIntact()) {
      return null;
    }
    var content = new Content(Files.readAllBytes(output.path()));
    return content.digest().equals(placed) ? content : null;
  }

  /// Records that the command has succeeded.
  void recordLoaded() throws IOException {
    if (!output.isStream()) {
      Map<String, Object> stamp = output.stamp();
      Content content = read();
      if (content == null) {
        verifiedStamp =
            stamp; // the retry restores the file, so a command cannot cause a tight loop
        awaitsCommand = false;
        fail(
            Failure.Kind.CHANGED_DURING_COMMAND,
            template.target()
                + " was changed or removed while its command ran; if the command does that, let"
                + " it work on a copy");
        return;
      }
      versions.recordAccepted(content);
      versions.recordApplied();
    }
    awaitsCommand = false;
    commandFailure = null;
  }

  void fail(Failure.Kind kind, IOException cause) {
    fail(kind, output.describe(cause));
  }

  void fail(Failure.Kind kind, String message) {
    var failure = new Failure(kind, message);
    if (kind.isContentInPlace()) {
      commandFailure = failure;
    } else {
      contentFailure = failure;
      isWritten = false;
    }
    hasNewFailure = true;
  }
}
