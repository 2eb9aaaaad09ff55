package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.types.TextValues;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.ScalarFunction;
import dev.verdigris.sqlite.ValueType;
import dev.verdigris.store.HeapReservation;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.Nullable;

/// Reserves the Java heap that the functions of one connection need, so that a large argument or
/// aggregate fails its statement instead of the node. Confined to the connection's user.
final class FunctionMemory {
  /// The heap that an object in a decoded array or document takes, with the reference to it.
  static final int OBJECT_BYTES = 64;

  /// A string is copied as UTF-8 and as UTF-16, both as an argument and as a result.
  private static final int BYTES_PER_TEXT_BYTE = 6;

  private static final int BYTES_PER_BLOB_BYTE = 3;

  /// A call with smaller arguments reserves nothing.
  private static final int SMALL_ARGUMENTS_BYTES = 8 << 10;

  private final @Nullable HeapReservation reservation;
  private long reservedBytes;

  /// @param reservation null for no limit
  FunctionMemory(@Nullable HeapReservation reservation) {
    this.reservation = reservation;
  }

  /// Returns a function that reserves memory for the duration of each call.
  ScalarFunction limit(String name, ScalarFunction function) {
    return (arguments, result) -> {
      long bytes = reserveForCall(name, arguments);
      try {
        function.call(arguments, result);
      } finally {
        release(bytes);
      }
    };
  }

  /// @return the amount to [#release] when the call returns
  long reserveForCall(String name, Arguments arguments) {
    long length = 0;
    for (int i = 0; i < arguments.count(); i++) {
      length += arguments.lengthAt(i);
    }
    if (length < SMALL_ARGUMENTS_BYTES) {
      return 0;
    }
    // These functions can return one string for each character.
    boolean splits =
        name.contains("_to_array") || name.contains("_to_table") || name.contains("regexp_matches");
    long bytes = splits ? length * OBJECT_BYTES : decodedBytes(arguments, 0);
    reserve(name, bytes);
    return bytes;
  }

  /// Estimates the heap that the arguments from index `first` take when decoded. Each comma or colon may separate two
  /// elements of an array or document.
  static long decodedBytes(Arguments arguments, int first) {
    long bytes = 2 * OBJECT_BYTES; // the list of values
    for (int i = first; i < arguments.count(); i++) {
      long length = arguments.lengthAt(i);
      bytes +=
          OBJECT_BYTES
              + (arguments.type(i) == ValueType.TEXT
                  ? BYTES_PER_TEXT_BYTE * length
                      + OBJECT_BYTES * countSeparators(arguments.bytesAt(i))
                  : BYTES_PER_BLOB_BYTE * length);
    }
    return bytes;
  }

  private static long countSeparators(MemorySegment text) {
    long count = 0;
    for (long i = 0; i < text.byteSize(); i++) {
      byte each = text.get(ValueLayout.JAVA_BYTE, i);
      count += each == ',' || each == ':' ? 1 : 0;
    }
    return count;
  }

  /// @throws dev.verdigris.postgres.types.InvalidValueException if the budget is exhausted
  void reserve(String name, long bytes) {
    if (reservation != null && !reservation.tryResize(reservedBytes + bytes)) {
      throw TextValues.error(
          "53200",
          reservation.describeShortage(
              "the function " + name.replace("$", ""), "process less data at once"));
    }
    reservedBytes += bytes;
  }

  void release(long bytes) {
    reservedBytes -= bytes;
    if (reservation != null) {
      reservation.resize(reservedBytes);
    }
  }
}
