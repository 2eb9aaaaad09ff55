package dev.verdigris.postgres;

import dev.verdigris.postgres.wire.Outgoing;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// Rows that were written down as messages, since who made them could not wait for the client.
final class BufferedRows implements Rows {
  /// What a transaction that has written may read at once.
  static final int BYTES_MAX = Math.clamp(Runtime.getRuntime().maxMemory() / 16, 8 << 20, 64 << 20);

  /// Messages that gather in memory.
  static final class Gathering extends ByteArrayOutputStream {
    private final Outgoing messages = new Outgoing(this);

    Outgoing messages() {
      return messages;
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
      if (count + length > BYTES_MAX) {
        throw new PgError(
            SqlStates.TOO_LARGE,
            "a transaction that has written can read at"
                + " most "
                + (BYTES_MAX >> 20)
                + " MiB with one statement: read it before"
                + " the first write, or in parts with LIMIT");
      }
      super.write(bytes, offset, length);
    }

    byte[] bytes() {
      try {
        messages.flush();
      } catch (IOException impossible) {
        throw new UncheckedIOException(impossible);
      }
      return toByteArray();
    }
  }

  private final byte[] messages;
  private int at;

  BufferedRows(byte[] messages) {
    this.messages = messages;
  }

  static BufferedRows none() {
    return new BufferedRows(new byte[0]);
  }

  /// A number that differs if the rows do.
  static long digest(byte[] messages) {
    var crc = new CRC32C();
    crc.update(messages);
    return crc.getValue() << Integer.SIZE | Arrays.hashCode(messages) & 0xffff_ffffL;
  }

  @Override
  public long send(Outgoing out, long max) throws IOException {
    int start = at;
    long sent = 0;
    while (sent < max && at < messages.length) {
      at += 1 + ByteBuffer.wrap(messages).getInt(at + 1);
      sent++;
    }
    out.put(messages, start, at - start).flushIfMany();
    return sent;
  }

  @Override
  public void close() {
    at = messages.length;
  }
}
