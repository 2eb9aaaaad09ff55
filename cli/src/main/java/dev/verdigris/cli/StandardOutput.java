package dev.verdigris.cli;

import dev.verdigris.net.FailureReason;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/// A standard output stream that records why a write failed, which [java.io.PrintWriter] does not
/// expose.
final class StandardOutput extends OutputStream {
  private final FileOutputStream out = new FileOutputStream(FileDescriptor.out);
  private volatile @Nullable String problem;

  StandardOutput() {}

  /// Returns the reason for a failed write, such as a full disk. Returns null if all writes
  /// succeeded or the reader closed the pipe.
  @Nullable String problem() {
    return problem;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      out.write(bytes, offset, length);
    } catch (IOException failure) {
      String message = FailureReason.of(failure);
      if (!message.equals("Broken pipe")) {
        problem = message;
      }
      throw failure;
    }
  }
}
