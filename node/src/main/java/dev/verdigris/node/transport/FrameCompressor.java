package dev.verdigris.node.transport;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdException;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.wire.WireFormat;
import java.lang.System.Logger.Level;
import java.util.Arrays;

/// Compresses frames for peers that accept compression. A compressed frame is a type byte followed
/// by a zstd frame (RFC 8878) whose header contains the original size. Not thread-safe.
public final class FrameCompressor implements AutoCloseable {
  /// Smaller frames do not shrink enough to justify the CPU time.
  static final int FRAME_BYTES_MIN = 1_024;

  /// The maximum compression ratio. It keeps the memory that a peer can make this node allocate
  /// proportional to the bytes that it sends. Frames that compress better are sent uncompressed.
  static final int RATIO_MAX = 32;

  private static final System.Logger LOG = System.getLogger(FrameCompressor.class.getName());

  /// The fastest level. Higher levels take at least twice as long to save 10 % of the bytes.
  private static final int LEVEL = 1;

  private final ZstdCompressCtx zstd = new ZstdCompressCtx().setLevel(LEVEL);
  private byte[] buffer = {};

  /// Returns whether zstd's native library loads on this platform. The first call takes a few
  /// milliseconds.
  public static boolean isAvailable() {
    try {
      return Zstd.compressBound(1) > 0;
    } catch (LinkageError missing) {
      LOG.log(
          Level.WARNING,
          "gossip.compression has no effect because zstd cannot be loaded on this platform"
              + " reason={0}",
          missing.getMessage());
      return false;
    }
  }

  /// @return `frame` itself if it is small, compresses poorly, or is too large to copy
  public byte[] compress(byte[] frame) {
    if (frame.length < FRAME_BYTES_MIN || LargeRowLimits.isLarge(frame.length)) {
      return frame;
    }
    byte[] compressed = zstd.compress(frame);
    boolean worthwhile =
        compressed.length < frame.length - frame.length / 8
            && frame.length / RATIO_MAX < compressed.length;
    if (!worthwhile) {
      return frame;
    }
    var message = new byte[1 + compressed.length];
    message[0] = WireFormat.COMPRESSED;
    System.arraycopy(compressed, 0, message, 1, compressed.length);
    return message;
  }

  /// Compresses a part of a file unconditionally. Allocates only the result.
  ///
  /// @param length the number of bytes to compress, from the start of the array
  public byte[] compressPart(byte[] part, int length) {
    int bound = (int) Zstd.compressBound(length);
    if (buffer.length < bound) {
      buffer = new byte[bound];
    }
    return Arrays.copyOf(buffer, zstd.compressByteArray(buffer, 0, bound, part, 0, length));
  }

  /// Reverses [#compressPart]. Thread-safe.
  ///
  /// @param bytesMax the maximum decompressed size
  public static byte[] decompressPart(byte[] compressed, int bytesMax)
      throws MalformedMessageException {
    return decompress(compressed, 0, Zstd.getFrameContentSize(compressed), bytesMax);
  }

  /// Returns the size that the frame claims to have after [#decompress]. Thread-safe.
  public static long decompressedBytes(byte[] frame) {
    if (frame.length == 0 || frame[0] != WireFormat.COMPRESSED) {
      return frame.length;
    }
    return frame.length == 1 ? 0 : Zstd.getFrameContentSize(frame, 1, frame.length - 1);
  }

  /// Reverses [#compress]. Thread-safe.
  ///
  /// @param bytesMax the maximum decompressed size
  /// @return `frame` itself if it is not compressed
  public static byte[] decompress(byte[] frame, int bytesMax) throws MalformedMessageException {
    if (frame.length == 0 || frame[0] != WireFormat.COMPRESSED) {
      return frame;
    }
    int compressedBytes = frame.length - 1;
    long size = decompressedBytes(frame);
    if (size / RATIO_MAX > compressedBytes) {
      throw new MalformedMessageException("declared size of a compressed frame", size);
    }
    return decompress(frame, 1, size, bytesMax);
  }

  private static byte[] decompress(byte[] from, int offset, long size, int bytesMax)
      throws MalformedMessageException {
    if (size <= 0 || size > bytesMax) {
      throw new MalformedMessageException("declared size of a compressed frame", size);
    }
    int compressedBytes = from.length - offset;
    var decompressed = new byte[(int) size];
    try {
      long written =
          Zstd.decompressByteArray(
              decompressed, 0, decompressed.length, from, offset, compressedBytes);
      if (written == size) {
        return decompressed;
      }
      throw new MalformedMessageException("decompressed size of a frame", written);
    } catch (ZstdException corrupt) {
      throw new MalformedMessageException(
          "zstd frame (" + corrupt.getMessage() + ") of size", compressedBytes);
    }
  }

  @Override
  public void close() {
    zstd.close();
  }
}
