package dev.verdigris.templates;

import static dev.verdigris.templates.Target.Failure.Kind.NOT_LOADED;
import static dev.verdigris.templates.Target.Failure.Kind.NOT_PLACED;
import static dev.verdigris.templates.Target.Failure.Kind.REJECTED_BY_COMMAND;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/// Puts rendered content in place, runs checks and commands, and withdraws what they reject. The
/// outcome is recorded in each [Target].
///
/// Files are first tried together, because they may depend on each other. If that fails, they are
/// tried one by one, so that a bad file does not hold back the others.
final class Installer {
  /// In an argument of a check, stands for a temporary file with the new content.
  static final String CANDIDATE = "{candidate}";

  /// Held while a check or a command runs, and while a file is in place on trial. Different commands
  /// may act on the same proxy, so it covers all templates of the process.
  static final Lock COMMANDS = new ReentrantLock(true);

  /// Content for a target.
  record Change(Target target, Content content) {}

  @FunctionalInterface
  private interface FileOperation {
    void run() throws IOException;
  }

  private Installer() {}

  /// Writes the changes that pass their checks. Their targets then await the command.
  static void place(List<Change> changes) throws InterruptedException {
    var byCheck =
        changes.stream()
            .filter(Installer::begin)
            .collect(
                Collectors.groupingBy(
                    change -> change.target().template().check(),
                    LinkedHashMap::new,
                    Collectors.toList()));
    List<Change> unchecked = byCheck.remove(List.<String>of());
    if (unchecked != null) {
      accept(write(unchecked));
    }
    for (var entry : byCheck.entrySet()) {
      COMMANDS.lockInterruptibly();
      try {
        check(entry.getKey(), entry.getValue());
      } finally {
        COMMANDS.unlock();
      }
    }
  }

  private static boolean begin(Change change) {
    try {
      return change.target().begin(change.content());
    } catch (IOException failure) {
      change.target().fail(NOT_PLACED, failure);
      return false;
    }
  }

  private static void check(List<String> check, List<Change> changes) throws InterruptedException {
    boolean isJoint = changes.size() > 1 && !hasCandidate(check) && !Command.usesPaths(check);
    if (isJoint && checkInPlace(check, changes)) {
      return;
    }
    for (Change change : changes) {
      if ((!isJoint || begin(change)) && !checkAlone(check, change)) {
        tryOlderVersion(check, change);
      }
    }
  }

  private static boolean hasCandidate(List<String> check) {
    return check.stream().anyMatch(word -> word.contains(CANDIDATE));
  }

  /// Returns false if the check has rejected the change.
  private static boolean checkAlone(List<String> check, Change change) throws InterruptedException {
    return hasCandidate(check)
        ? checkCandidate(check, change)
        : checkInPlace(check, List.of(change));
  }

  /// A new check may reject the file that was already there. If it rejects the version before that
  /// too, the check itself is probably broken, and the file stays.
  private static void tryOlderVersion(List<String> check, Change rejected)
      throws InterruptedException {
    Target target = rejected.target();
    String reason = Objects.requireNonNull(target.failure()).message();
    try {
      Content older = target.olderVersion(rejected.content());
      if (older != null && !checkAlone(check, new Change(target, older))) {
        target.write(rejected.content());
      }
      target.reject(rejected.content(), NOT_PLACED, reason);
    } catch (IOException failure) {
      target.fail(NOT_PLACED, failure);
    }
  }

  private static boolean checkCandidate(List<String> check, Change change)
      throws InterruptedException {
    Target target = change.target();
    CommandEnd end;
    try {
      Path candidate = target.writeCandidate(change.content());
      try {
        String path = candidate.toAbsolutePath().toString();
        end =
            run(
                check.stream().map(word -> word.replace(CANDIDATE, path)).toList(),
                List.of(target));
      } finally {
        Files.deleteIfExists(candidate);
      }
    } catch (IOException failure) {
      target.fail(NOT_PLACED, failure);
      return true;
    }
    if (end.isSuccess()) {
      accept(write(List.of(change)));
    } else {
      target.fail(NOT_PLACED, describe("check", target, end));
      attempt(target, NOT_PLACED, target::withdraw);
    }
    return end.isSuccess();
  }

  /// Returns false if the check has rejected the changes.
  private static boolean checkInPlace(List<String> check, List<Change> changes)
      throws InterruptedException {
    List<Change> written = write(changes);
    if (written.isEmpty()) {
      return true;
    }
    List<Target> targets = written.stream().map(Change::target).toList();
    boolean isAccepted = false;
    try {
      CommandEnd end = run(check, targets);
      isAccepted = end.isSuccess();
      if (!isAccepted) {
        targets.forEach(target -> target.fail(NOT_PLACED, describe("check", target, end)));
      }
    } finally {
      if (isAccepted) {
        accept(written);
      } else {
        targets.forEach(target -> attempt(target, NOT_PLACED, target::withdraw));
      }
    }
    return isAccepted;
  }

  /// Runs the command that `targets` share. The caller holds [#COMMANDS].
  static void load(List<Target> targets) throws InterruptedException {
    List<String> command = targets.getFirst().template().command();
    if (targets.size() > 1 && Command.usesPaths(command)) {
      loadEach(command, targets);
    } else {
      loadTogether(command, targets);
    }
  }

  private static void loadEach(List<String> command, List<Target> targets)
      throws InterruptedException {
    for (Target target : targets) {
      loadTogether(command, List.of(target));
    }
  }

  private static void loadTogether(List<String> command, List<Target> targets)
      throws InterruptedException {
    CommandEnd end = run(command, targets);
    if (end.isSuccess()) {
      recordLoaded(targets);
      return;
    }
    List<Change> suspects =
        end instanceof CommandEnd.Exited ? tryLastGoodVersions(command, targets) : List.of();
    if (suspects.isEmpty() && targets.size() > 1 && end instanceof CommandEnd.Exited) {
      loadEach(command, targets); // A program that the command runs may need the paths.
      return;
    }
    if (suspects.isEmpty()) {
      targets.forEach(target -> recordNotLoaded(target, describe("command", target, end)));
      return;
    }
    recordLoaded(targets);
    if (suspects.size() == 1) {
      Target rejected = suspects.getFirst().target();
      rejected.reject(
          suspects.getFirst().content(), REJECTED_BY_COMMAND, describe("command", rejected, end));
      return;
    }
    for (Change suspect : suspects) {
      place(List.of(suspect));
      if (suspect.target().awaitsCommand()) {
        loadTogether(command, List.of(suspect.target()));
      }
    }
  }

  /// A proxy that has stopped must not find content that it rejected while it was running.
  private static void recordNotLoaded(Target target, String reason) {
    try {
      if (target.withdrawIfRejected()) {
        target.fail(REJECTED_BY_COMMAND, reason + "; it has rejected this content before");
      } else {
        target.fail(NOT_LOADED, reason);
      }
    } catch (IOException failure) {
      target.fail(NOT_LOADED, failure);
    }
  }

  /// Finds out whether the command has failed because of the new content, by running it with the last
  /// good versions. If it fails again, the proxy is probably not running, and should start with the
  /// new content, which is therefore put back.
  ///
  /// @return the withdrawn changes if the command has succeeded without them; otherwise none
  private static List<Change> tryLastGoodVersions(List<String> command, List<Target> targets)
      throws InterruptedException {
    var withdrawn = new ArrayList<Change>();
    for (Target target : targets) {
      attempt(
          target,
          NOT_LOADED,
          () -> {
            Content good = target.fallback();
            Content suspect = good == null ? null : target.read();
            if (good != null && suspect != null) {
              target.write(good);
              withdrawn.add(new Change(target, suspect));
            }
          });
    }
    if (withdrawn.isEmpty() || run(command, targets).isSuccess()) {
      return withdrawn;
    }
    write(withdrawn);
    return List.of();
  }

  /// Returns the changes that could be written.
  private static List<Change> write(List<Change> changes) {
    var written = new ArrayList<Change>();
    for (Change change : changes) {
      if (attempt(change.target(), NOT_PLACED, () -> change.target().write(change.content()))) {
        written.add(change);
      }
    }
    return written;
  }

  private static void accept(List<Change> changes) {
    for (Change change : changes) {
      attempt(change.target(), NOT_PLACED, () -> change.target().accept(change.content()));
    }
  }

  private static void recordLoaded(List<Target> targets) {
    targets.forEach(target -> attempt(target, NOT_LOADED, target::recordLoaded));
  }

  private static boolean attempt(Target target, Target.Failure.Kind kind, FileOperation operation) {
    try {
      operation.run();
      return true;
    } catch (IOException failure) {
      target.fail(kind, failure);
      return false;
    }
  }

  private static String describe(String program, Target target, CommandEnd end) {
    return "the " + program + " for " + target.template().target() + " " + end.describe();
  }

  private static CommandEnd run(List<String> words, List<Target> targets)
      throws InterruptedException {
    Duration timeout =
        targets.stream()
            .map(target -> target.template().commandTimeout())
            .max(Comparator.naturalOrder())
            .orElseThrow();
    return Command.run(words, targets.size() == 1 ? targets.getFirst().template() : null, timeout);
  }
}
