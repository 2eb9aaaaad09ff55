package dev.verdigris.postgres.rows;

import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.wire.MessageWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// Result rows that are already encoded as protocol messages, because the thread that produced them
/// could not wait for the client.
public final class BufferedRows implements Rows {
  /// The maximum size of one statement's result in a transaction that has written.
  static final int BYTES_MAX = Math.clamp(MemoryPlan.PROCESS.heapBytes() / 16, 8 << 20, 64 << 20);

  /// Collects encoded messages in memory, up to [#BYTES_MAX].
  public static final class Buffer extends ByteArrayOutputStream {
    private final MessageWriter messages = new MessageWriter(this);

    private final long availableBytes;

    public Buffer() {
      this(BYTES_MAX);
    }

    /// @param availableBytes what the memory budget allows
    public Buffer(long availableBytes) {
      this.availableBytes = availableBytes;
    }

    public MessageWriter messages() {
      return messages;
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
      if (count + length > BYTES_MAX) {
        throw new PgException(
            SqlStates.TOO_LARGE,
            "after its first write, a transaction can read at most "
                + (BYTES_MAX >> 20)
                + " MiB per statement; run the query before the first write, or page through the"
                + " result with LIMIT");
      }
      if (count + length > availableBytes) {
        throw new PgException(
            "53200",
            "the result exceeded the memory budget that sessions share: page through it with LIMIT,"
                + " or retry later");
      }
      super.write(bytes, offset, length);
    }

    public byte[] bytes() {
      try {
        messages.flush();
      } catch (IOException impossible) {
        throw new UncheckedIOException(impossible);
      }
      return toByteArray();
    }
  }

  private byte[] messages;
  private int position;

  public BufferedRows(byte[] messages) {
    this.messages = messages;
  }

  public static BufferedRows none() {
    return new BufferedRows(new byte[0]);
  }

  /// Returns a checksum of the encoded rows, used to detect a changed result.
  public static long digest(byte[] messages) {
    var crc = new CRC32C();
    crc.update(messages);
    return crc.getValue() << Integer.SIZE | Arrays.hashCode(messages) & 0xffff_ffffL;
  }

  @Override
  public long send(MessageWriter out, long max) throws IOException {
    int start = position;
    long sent = 0;
    while (sent < max && position < messages.length) {
      position += 1 + ByteBuffer.wrap(messages).getInt(position + 1);
      sent++;
    }
    out.put(messages, start, position - start).flushIfFull();
    if (position == messages.length) {
      close();
    }
    return sent;
  }

  @Override
  public long bufferedBytes() {
    return messages.length;
  }

  @Override
  public void close() {
    messages = new byte[0];
    position = 0;
  }
}
