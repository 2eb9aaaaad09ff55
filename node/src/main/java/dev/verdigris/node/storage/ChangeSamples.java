package dev.verdigris.node.storage;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.store.LatestChanges;
import dev.verdigris.wire.SyncCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// Writes transactions as peers get them into files, to measure and train compression with.
public final class ChangeSamples {
  private ChangeSamples() {}

  private record Transaction(ActorId actor, DbVersion version) {}

  /// Writes `ACTOR_VERSION_CHUNK.bin` for each chunk.
  ///
  /// @param folder is made if it is missing
  /// @param limit how many transactions at most; the latest are taken
  /// @return how many files were written
  public static int write(Path database, Path folder, int limit) throws IOException {
    Files.createDirectories(folder);
    Map<Transaction, Integer> chunks = new HashMap<>();
    try {
      LatestChanges.read(
          database,
          limit,
          changes -> {
            int chunk =
                chunks.merge(new Transaction(changes.actor(), changes.version()), 1, Integer::sum)
                    - 1;
            Path file =
                folder.resolve(
                    "%s_%d_%d.bin".formatted(changes.actor(), changes.version().value(), chunk));
            try {
              Files.write(file, SyncCodec.encode(new SyncMessage.Changes(changes)));
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return chunks.values().stream().mapToInt(Integer::intValue).sum();
  }
}
