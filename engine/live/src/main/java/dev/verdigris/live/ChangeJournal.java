package dev.verdigris.live;

import dev.verdigris.hash.SeaHash;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// The changes that have been published but not committed to the results database. They are stored
/// in a memory-mapped file, so appending needs no system call and still survives a process crash.
/// Only one thread may use it at a time.
///
/// The file starts with the total length of its records. A record is its payload's length and hash,
/// followed by the payload: query ID, change ID, row ID, key, type and cells.
final class ChangeJournal {
  /// The size of the file. Changes that do not fit must be committed before they are published.
  static final int FILE_BYTES = 256 << 10;

  private static final int HEADER_BYTES = Integer.BYTES;
  private static final int PAYLOAD_OFFSET = Integer.BYTES + Long.BYTES;
  private static final int CELLS_OFFSET = PAYLOAD_OFFSET + 5 * Long.BYTES + 1;

  record Entry(UUID query, long id, RowChange change) {}

  private final ByteBuffer mapped;
  private int length;

  private ChangeJournal(ByteBuffer mapped) {
    this.mapped = mapped;
  }

  static Path file(Path directory) {
    return directory.resolve("live.journal");
  }

  /// Creates an empty journal unless a complete file exists. All blocks are allocated, because a
  /// write to a mapping cannot report a full disk.
  static void prepare(Path directory) {
    Path file = file(directory);
    try {
      if (!Files.exists(file) || Files.size(file) != FILE_BYTES) {
        Files.write(file, new byte[FILE_BYTES]);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot create " + file, failure);
    }
  }

  /// Returns whether the file exists and all of its records are valid.
  static boolean isIntact(Path directory) {
    Path file = file(directory);
    try {
      return Files.exists(file)
          && Files.size(file) == FILE_BYTES
          && read(ByteBuffer.wrap(Files.readAllBytes(file)), new ArrayList<>());
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot read " + file, failure);
    }
  }

  /// Maps a [prepared][#prepare] file. Its [#entries] must be committed and [cleared][#clear]
  /// before the first [#append]. The garbage collector releases the mapping.
  static ChangeJournal open(Path directory) {
    Path file = file(directory);
    try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      return new ChangeJournal(channel.map(FileChannel.MapMode.READ_WRITE, 0, FILE_BYTES));
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot map " + file, failure);
    }
  }

  /// Returns the entries in the order in which they were appended.
  List<Entry> entries() {
    var entries = new ArrayList<Entry>();
    read(mapped, entries);
    return entries;
  }

  /// @return false if reading stopped at an invalid record
  private static boolean read(ByteBuffer file, List<Entry> entries) {
    int recordBytes = file.getInt(0);
    if (recordBytes < 0 || recordBytes > FILE_BYTES - HEADER_BYTES) {
      return false;
    }
    ByteBuffer records = file.slice(HEADER_BYTES, recordBytes);
    while (records.remaining() >= CELLS_OFFSET) {
      int payloadBytes = records.getInt();
      long hash = records.getLong();
      if (payloadBytes < CELLS_OFFSET - PAYLOAD_OFFSET || payloadBytes > records.remaining()) {
        return false;
      }
      var payload = new byte[payloadBytes];
      records.get(payload);
      if (SeaHash.of(0, payload, 0, payloadBytes) != hash) {
        return false;
      }
      entries.add(decode(ByteBuffer.wrap(payload)));
    }
    return !records.hasRemaining();
  }

  private static Entry decode(ByteBuffer payload) {
    var query = new UUID(payload.getLong(), payload.getLong());
    long id = payload.getLong();
    long row = payload.getLong();
    long key = payload.getLong();
    EventJson.ChangeType type = EventJson.ChangeType.of(payload.get());
    var cells = new byte[payload.remaining()];
    payload.get(cells);
    return new Entry(query, id, new RowChange(type, row, key, cells));
  }

  /// @return false, with nothing appended, if the change does not fit
  boolean append(UUID query, long id, RowChange change) {
    if (change.cells().length > FILE_BYTES - HEADER_BYTES - length - CELLS_OFFSET) {
      return false;
    }
    var bytes = new byte[CELLS_OFFSET + change.cells().length];
    ByteBuffer.wrap(bytes)
        .putInt(bytes.length - PAYLOAD_OFFSET)
        .putLong(0)
        .putLong(query.getMostSignificantBits())
        .putLong(query.getLeastSignificantBits())
        .putLong(id)
        .putLong(change.row())
        .putLong(change.key())
        .put((byte) change.type().number())
        .put(change.cells())
        .putLong(Integer.BYTES, SeaHash.of(0, bytes, PAYLOAD_OFFSET, bytes.length));
    mapped.put(HEADER_BYTES + length, bytes);
    setLength(length + bytes.length);
    return true;
  }

  /// Returns the total length of the records.
  int length() {
    return length;
  }

  /// Removes all entries. They must have been committed to the results database.
  void clear() {
    setLength(0);
  }

  /// The fences keep the length from covering a partly written record at any instant.
  private void setLength(int bytes) {
    VarHandle.storeStoreFence();
    mapped.putInt(0, bytes);
    VarHandle.storeStoreFence();
    length = bytes;
  }
}
