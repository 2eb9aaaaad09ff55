package dev.verdigris.backup;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/// Reads at most a given number of bytes from another stream.
final class BoundedInput extends FilterInputStream {
  private long remaining;

  BoundedInput(InputStream in, long length) {
    super(in);
    this.remaining = length;
  }

  @Override
  public int read() throws IOException {
    int read = remaining == 0 ? -1 : super.read();
    remaining -= read < 0 ? 0 : 1;
    return read;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (remaining == 0 && length > 0) {
      return -1;
    }
    int read = super.read(into, offset, (int) Math.min(length, remaining));
    remaining -= Math.max(read, 0);
    return read;
  }

  @Override
  public long skip(long count) throws IOException {
    long skipped = super.skip(Math.min(count, remaining));
    remaining -= skipped;
    return skipped;
  }

  @Override
  public int available() throws IOException {
    return (int) Math.min(super.available(), remaining);
  }

  @Override
  public boolean markSupported() {
    return false;
  }
}
