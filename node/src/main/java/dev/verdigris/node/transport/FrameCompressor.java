package dev.verdigris.node.transport;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdException;
import dev.verdigris.model.MalformedMessage;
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
  private byte[] room = {};

  /// Returns whether zstd's native library loads on this platform. The first call takes a few
  /// milliseconds.
  public static boolean isAvailable() {
    try {
      return Zstd.compressBound(1) > 0;
    } catch (LinkageError missing) {
      LOG.log(
          Level.WARNING,
          "gossip.compression has no effect because zstd cannot be loaded on this platform reason={0}",
          missing.getMessage());
      return false;
    }
  }

  /// @return `frame` itself if it is small or compresses poorly
  public byte[] pack(byte[] frame) {
    if (frame.length < FRAME_BYTES_MIN) {
      return frame;
    }
    byte[] packed = zstd.compress(frame);
    boolean helps =
        packed.length < frame.length - frame.length / 8 && frame.length / RATIO_MAX < packed.length;
    if (!helps) {
      return frame;
    }
    var message = new byte[1 + packed.length];
    message[0] = WireFormat.PACKED;
    System.arraycopy(packed, 0, message, 1, packed.length);
    return message;
  }

  /// Compresses a part of a file unconditionally. Allocates only the result.
  ///
  /// @param length the number of bytes to compress, from the start of the array
  public byte[] packPart(byte[] part, int length) {
    int bound = (int) Zstd.compressBound(length);
    if (room.length < bound) {
      room = new byte[bound];
    }
    return Arrays.copyOf(room, zstd.compressByteArray(room, 0, bound, part, 0, length));
  }

  /// Reverses [#packPart]. Thread-safe.
  ///
  /// @param bytesMax the maximum decompressed size
  public static byte[] unpackPart(byte[] packed, int bytesMax) throws MalformedMessage {
    return unpack(packed, 0, Zstd.getFrameContentSize(packed), bytesMax);
  }

  /// Reverses [#pack]. Thread-safe.
  ///
  /// @param bytesMax the maximum decompressed size @return `frame` itself if it is not compressed
  public static byte[] unpack(byte[] frame, int bytesMax) throws MalformedMessage {
    if (frame.length == 0 || frame[0] != WireFormat.PACKED) {
      return frame;
    }
    int packedBytes = frame.length - 1;
    long size = packedBytes == 0 ? 0 : Zstd.getFrameContentSize(frame, 1, packedBytes);
    if (size / RATIO_MAX > packedBytes) {
      throw new MalformedMessage("declared size of a compressed frame", size);
    }
    return unpack(frame, 1, size, bytesMax);
  }

  private static byte[] unpack(byte[] from, int at, long size, int bytesMax)
      throws MalformedMessage {
    if (size <= 0 || size > bytesMax) {
      throw new MalformedMessage("declared size of a compressed frame", size);
    }
    int packedBytes = from.length - at;
    var whole = new byte[(int) size];
    try {
      long written = Zstd.decompressByteArray(whole, 0, whole.length, from, at, packedBytes);
      if (written == size) {
        return whole;
      }
      throw new MalformedMessage("decompressed size of a frame", written);
    } catch (ZstdException broken) {
      throw new MalformedMessage("zstd frame (" + broken.getMessage() + ") of size", packedBytes);
    }
  }

  @Override
  public void close() {
    zstd.close();
  }
}
