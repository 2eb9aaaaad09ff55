package dev.verdigris.sqlite;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;

/// The native callback for a collation.
final class CollationUpcall implements UpcallTarget {
  private static final Pool<CollationUpcall> POOL = new Pool<>(CollationUpcall::new);

  final MemorySegment stub =
      Upcalls.stub((_, leftBytes, left, rightBytes, right, _) ->
          compare((int) leftBytes, left, (int) rightBytes, right));

  private Comparator<String> order = Comparator.naturalOrder();

  private CollationUpcall() {}

  static CollationUpcall of(Comparator<String> order) {
    CollationUpcall upcall = POOL.take();
    upcall.order = order;
    return upcall;
  }

  @Override
  public void release() {
    order = Comparator.naturalOrder();
    POOL.release(this);
  }

  /// `int (void*, int, const void*, int, const void*)`. A collation cannot report an error.
  private long compare(int leftBytes, long left, int rightBytes, long right) {
    try {
      return order.compare(text(left, leftBytes), text(right, rightBytes));
    } catch (Throwable _) {
      return Integer.compare(leftBytes, rightBytes);
    }
  }

  private static String text(long pointer, int bytes) {
    return new String(Native.copy(pointer, bytes), StandardCharsets.UTF_8);
  }
}
