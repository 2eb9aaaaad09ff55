package dev.verdigris.node.storage;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.store.database.LatestChanges;
import dev.verdigris.wire.SyncCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// Writes transactions to files in their wire format, as samples for measuring and training
/// compression.
public final class ChangeSamples {
  private ChangeSamples() {}

  private record Transaction(ActorId actor, DbVersion version) {}

  /// Writes `ACTOR_VERSION_CHUNK.bin` for each chunk.
  ///
  /// @param directory created if it does not exist
  /// @param limit the maximum number of transactions; the most recent ones are used
  /// @return the number of files written
  public static int write(Path database, Path directory, int limit) throws IOException {
    Files.createDirectories(directory);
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
                directory.resolve(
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
