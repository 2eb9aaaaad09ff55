package dev.verdigris.cli.db;

import dev.verdigris.backup.Restore.Identity;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Replaces a stopped node's database with a backup.
@Command(name = "restore", description = "Replace a stopped node's database with a backup.")
public final class RestoreCommand extends ReplaceDatabaseCommand {

  @Option(
      names = "--self-actor-id",
      description =
          "Keep the node's current actor ID and everything it has written, instead of generating a"
              + " new ID.")
  private boolean keepActorId;

  @Option(
      names = "--actor-id",
      paramLabel = "UUID",
      description = "Use this actor ID. Takes precedence over --self-actor-id.")
  private @Nullable UUID actor;

  RestoreCommand() {}

  @Override
  Identity identity() {
    if (actor != null) {
      return new Identity.Of(ImportCommand.actorId(actor));
    }
    return keepActorId ? new Identity.Own() : new Identity.Fresh();
  }
}
