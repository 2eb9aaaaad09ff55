package dev.verdigris.cli.kv;

import dev.verdigris.admin.RecoverRows;
import dev.verdigris.cli.discovery.HistoryTimes;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.discovery.admin.DeletedKeysRequest;
import dev.verdigris.discovery.admin.KeyRecovery;
import dev.verdigris.discovery.consulapi.kv.KvStore;
import dev.verdigris.store.SqlNames;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `kv recover` command, which uses the admin socket, because clients must not read deleted values.
@Command(
    name = "recover",
    description =
        "Bring deleted keys back with their last values, which every node keeps for 7 days by"
            + " default. Keys that exist are not changed.")
final class KvRecoverCommand extends CliCommand implements Runnable {
  @Parameters(paramLabel = "KEY", description = "The key, or the prefix.")
  private String key = "";

  @Option(
      names = "--recurse",
      description = "Recover all keys that start with KEY. / selects every key.")
  private boolean isPrefix;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "Recover only the keys that were deleted since then: an age such as 90m, or a time as for"
              + " `service history`. Required if the keys were deleted more than a minute apart,"
              + " unless you use --from.")
  private @Nullable String since;

  @Option(
      names = "--from",
      paramLabel = "BACKUP",
      description =
          "Take the missing keys from this backup file, which the node must be able to read.")
  private @Nullable Path backup;

  @Option(names = "--dry-run", description = "Report what would be recovered, and change nothing.")
  private boolean isDryRun;

  KvRecoverCommand() {}

  @Override
  public void run() {
    String normalized = KvEntry.normalize(key);
    if ((isPrefix ? key : normalized).isEmpty()) {
      throw usageError("The key is empty; to recover every key, use --recurse /");
    } else if (backup != null && since != null) {
      throw usageError("--since cannot be combined with --from");
    }
    long count = backup == null ? fromNode(normalized) : fromBackup(normalized, backup);
    if (count == 0) {
      throw new CommandFailedException(
          (backup == null
                  ? "this node has no such deleted key; see `verdigris kv list --deleted`, or try"
                      + " another node or --from BACKUP"
                  : "the backup has no such key that is missing now")
              + (isPrefix ? "" : "; for a folder, add --recurse"));
    }
    printLine((isDryRun ? "would recover " : "recovered ") + KvCommand.keys(count));
    if (!isPrefix && KvEntry.isFolder(key)) {
      printNotice("verdigris: for the keys in this folder, add --recurse");
    }
  }

  private long fromNode(String normalized) {
    Instant start = since == null ? null : parseSince(since);
    List<DeletedKeysRequest.Reply> keys =
        fetch(
            new DeletedKeysRequest(
                isDryRun ? DeletedKeysRequest.Action.LIST : DeletedKeysRequest.Action.RECOVER,
                normalized,
                isPrefix,
                start),
            DeletedKeysRequest.Reply::fromJson);
    if (!keys.isEmpty()) {
      printList(KvCommand.DELETED_COLUMNS, keys, "");
    }
    if (isPrefix && keys.stream().anyMatch(DeletedKeysRequest.Reply::isAtLimit)) {
      printNotice(
          "verdigris: this node's record of deleted keys is full, and may lack some of this"
              + " deletion; to get the rest, repeat the command with --from BACKUP");
    }
    if (isDryRun && start == null) {
      Optional<String> refusal =
          KeyRecovery.refusalWithoutTime(
              keys.stream().map(DeletedKeysRequest.Reply::deletedAt).toList());
      if (refusal.isPresent()) {
        throw new CommandFailedException(refusal.get());
      }
    }
    return keys.size();
  }

  private Instant parseSince(String text) {
    Instant now = Instant.now();
    try {
      return Instant.ofEpochMilli(HistoryTimes.parse(text, now, now).toEpochMilli());
    } catch (DateTimeException | ArithmeticException _) {
      throw usageError(
          "--since must be an age such as 90m, or a time such as 22:00 or 2026-03-01T22:00, not '"
              + text
              + "'");
    }
  }

  private long fromBackup(String normalized, Path file) {
    String condition =
        (isPrefix ? "instr(key, %s) = 1" : "key = %s").formatted(SqlNames.literal(normalized));
    var request =
        new RecoverRows(file.toAbsolutePath().toString(), KvStore.TABLE, condition, isDryRun, true);
    return RecoverRows.Result.fromJson(ask(request).getLast()).inserted();
  }
}
