package dev.verdigris.node.transport;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdException;
import dev.verdigris.model.MalformedMessage;
import dev.verdigris.wire.WireFormat;
import java.lang.System.Logger.Level;
import java.util.Arrays;

/// Makes frames smaller for peers that read packed ones: a kind byte, then the frame as zstd packs
/// it (RFC 8878), its size in front. One thread at a time.
public final class FrameCompressor implements AutoCloseable {
  /// Smaller frames gain nothing worth the processor's time.
  static final int FRAME_BYTES_MIN = 1_024;

  /// How much larger a frame may be than what it came in. So what a peer can fill our memory with
  /// stays in proportion to what it sends; frames that pack better are sent as they are.
  static final int RATIO_MAX = 32;

  private static final System.Logger LOG = System.getLogger(FrameCompressor.class.getName());

  /// The fastest. Higher levels cost twice the time and more for a tenth of the bytes.
  private static final int LEVEL = 1;

  private final ZstdCompressCtx zstd = new ZstdCompressCtx().setLevel(LEVEL);
  private byte[] room = {};

  /// Whether zstd's native library loads here. Takes some milliseconds the first time.
  public static boolean isAvailable() {
    try {
      return Zstd.compressBound(1) > 0;
    } catch (LinkageError missing) {
      LOG.log(
          Level.WARNING,
          "gossip.compression has no effect, zstd does not load on this" + " platform: {0}",
          missing.getMessage());
      return false;
    }
  }

  /// @return the frame itself if it is small or hardly gets smaller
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

  /// Packs a part of a file, however much that helps. Only the result is made anew.
  ///
  /// @param length of the part, which begins where the array does
  public byte[] packPart(byte[] part, int length) {
    int bound = (int) Zstd.compressBound(length);
    if (room.length < bound) {
      room = new byte[bound];
    }
    return Arrays.copyOf(room, zstd.compressByteArray(room, 0, bound, part, 0, length));
  }

  /// Undoes [#packPart]. From any thread.
  ///
  /// @param bytesMax of the part
  public static byte[] unpackPart(byte[] packed, int bytesMax) throws MalformedMessage {
    return unpack(packed, 0, Zstd.getFrameContentSize(packed), bytesMax);
  }

  /// Undoes [#pack]. From any thread.
  ///
  /// @param bytesMax of the frame within
  /// @return `frame` itself if it is not packed
  public static byte[] unpack(byte[] frame, int bytesMax) throws MalformedMessage {
    if (frame.length == 0 || frame[0] != WireFormat.PACKED) {
      return frame;
    }
    int packedBytes = frame.length - 1;
    long size = packedBytes == 0 ? 0 : Zstd.getFrameContentSize(frame, 1, packedBytes);
    if (size / RATIO_MAX > packedBytes) {
      throw new MalformedMessage("size of a packed frame", size);
    }
    return unpack(frame, 1, size, bytesMax);
  }

  private static byte[] unpack(byte[] from, int at, long size, int bytesMax)
      throws MalformedMessage {
    if (size <= 0 || size > bytesMax) {
      throw new MalformedMessage("size of a packed frame", size);
    }
    int packedBytes = from.length - at;
    var whole = new byte[(int) size];
    try {
      long written = Zstd.decompressByteArray(whole, 0, whole.length, from, at, packedBytes);
      if (written == size) {
        return whole;
      }
      throw new MalformedMessage("bytes of a packed frame", written);
    } catch (ZstdException broken) {
      throw new MalformedMessage("zstd says " + broken.getMessage() + " of bytes", packedBytes);
    }
  }

  @Override
  public void close() {
    zstd.close();
  }
}
