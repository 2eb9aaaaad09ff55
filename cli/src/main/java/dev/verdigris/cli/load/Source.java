package dev.verdigris.cli.load;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.files.FileProblem;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicLong;

/// The bytes of a file or pipe. One thread reads at a time, and any thread may ask for the
/// progress.
final class Source implements Closeable {
  static final Path STANDARD_INPUT = Path.of("-");

  private static final int COPY_BYTES = 64 * 1024;

  private final ReadableByteChannel channel;

  /// The size in bytes, or 0 if it is unknown.
  private final long size;

  private final AtomicLong position = new AtomicLong();

  private Source(ReadableByteChannel channel, long size) {
    this.channel = channel;
    this.size = size;
  }

  static Source open(Path file) {
    if (file.equals(STANDARD_INPUT)) {
      return new Source(Channels.newChannel(new UnclosedInput(System.in)), 0);
    }
    if (Files.isDirectory(file)) {
      throw new CommandFailedException(file + " is a directory, not a file");
    }
    try {
      return new Source(FileChannel.open(file), Files.isRegularFile(file) ? Files.size(file) : 0);
    } catch (IOException failure) {
      throw new CommandFailedException(file + " " + FileProblem.describe(failure));
    }
  }

  /// Returns a source with the same bytes that supports [#rewind]. A pipe is copied to a temporary
  /// file, which has no name and so disappears with the process.
  Source rewindable() throws IOException {
    if (size > 0) {
      return this;
    }
    FileChannel copy =
        FileChannel.open(
            Files.createTempFile("verdigris-load", null),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    try {
      for (var buffer = ByteBuffer.allocate(COPY_BYTES); read(buffer) >= 0; buffer.clear()) {
        buffer.flip();
        while (buffer.hasRemaining()) {
          copy.write(buffer);
        }
      }
      return new Source(copy.position(0), copy.size());
    } catch (IOException failure) {
      copy.close();
      throw new LoadException(
          "cannot copy the input to "
              + System.getProperty("java.io.tmpdir")
              + " for --create: "
              + FailureReason.of(failure)
              + "; save it as a file, or create the table first");
    }
  }

  void rewind() throws IOException {
    ((FileChannel) channel).position(0);
    position.set(0);
  }

  /// Reads at least one byte, or returns -1 at the end.
  int read(ByteBuffer buffer) throws IOException {
    int count = channel.read(buffer);
    position.addAndGet(Math.max(0, count));
    return count;
  }

  /// Returns the share that has been read, such as ` (42 %)`, or nothing for a pipe.
  String progress() {
    return size == 0 ? "" : " (" + Math.min(100, position.get() * 100 / size) + " %)";
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  /// Leaves standard input open, because closing it would wait for a blocked read.
  private static final class UnclosedInput extends InputStream {
    private final InputStream in;

    UnclosedInput(InputStream in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      return in.read();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      return in.read(bytes, offset, length);
    }
  }
}
