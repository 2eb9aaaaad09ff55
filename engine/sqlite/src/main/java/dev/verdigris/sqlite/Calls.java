package dev.verdigris.sqlite;

import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// Calls a native function in its [NativeSignature]. What a function has no parameter for is zero.
///
/// Results are words: of one that C declares as `int` only the lower half counts, so cast it before
/// comparing it. A downcall throws nothing of its own, so a `Throwable` here is a mistake in the
/// table of [Native].
///
/// The handle is a constant where it is invoked, and the function an argument: only then does
/// Java's first compiler too emit the call itself, instead of a walk along a chain of handles.
final class Calls {
  private static final MethodHandle WORDS = NativeSignature.WORDS.prepare();
  private static final MethodHandle VARIADIC = NativeSignature.VARIADIC.prepare();
  private static final MethodHandle QUICK = NativeSignature.QUICK_WORDS.prepare();
  private static final MethodHandle BYTES = NativeSignature.QUICK_BYTES_THIRD.prepare();

  private Calls() {}

  static long words(MemorySegment f, long a) {
    return words(f, a, 0, 0, 0, 0, 0, 0, 0, 0);
  }

  static long words(MemorySegment f, long a, long b) {
    return words(f, a, b, 0, 0, 0, 0, 0, 0, 0);
  }

  static long words(MemorySegment f, long a, long b, long c) {
    return words(f, a, b, c, 0, 0, 0, 0, 0, 0);
  }

  static long words(MemorySegment f, long a, long b, long c, long d) {
    return words(f, a, b, c, d, 0, 0, 0, 0, 0);
  }

  static long words(MemorySegment f, long a, long b, long c, long d, long e) {
    return words(f, a, b, c, d, e, 0, 0, 0, 0);
  }

  static long words(MemorySegment f, long a, long b, long c, long d, long e, long g) {
    return words(f, a, b, c, d, e, g, 0, 0, 0);
  }

  /// For [NativeSignature#WORDS].
  static long words(
      MemorySegment f, long a, long b, long c, long d, long e, long g, long h, long i, long j) {
    try {
      return (long) WORDS.invokeExact(f, a, b, c, d, e, g, h, i, j);
    } catch (Throwable t) {
      throw broken(t);
    }
  }

  /// For [NativeSignature#VARIADIC].
  static long variadic(MemorySegment f, long a, long b, long c, long d) {
    try {
      return (long) VARIADIC.invokeExact(f, a, b, c, d, 0L, 0L, 0L, 0L, 0L);
    } catch (Throwable t) {
      throw broken(t);
    }
  }

  /// For [NativeSignature#QUICK_WORDS].
  static long quick(MemorySegment f, long a) {
    return quick(f, a, 0);
  }

  /// For [NativeSignature#QUICK_WORDS].
  static long quick(MemorySegment f, long a, long b) {
    return quick(f, a, b, 0);
  }

  /// For [NativeSignature#QUICK_WORDS].
  static long quick(MemorySegment f, long a, long b, long c) {
    try {
      return (long) QUICK.invokeExact(f, a, b, c);
    } catch (Throwable t) {
      throw broken(t);
    }
  }

  /// For [NativeSignature#QUICK_BYTES_SECOND].
  static long bytes(MemorySegment f, long a, MemorySegment b, long c, long d, long e) {
    try {
      return (long) Results.CALL.invokeExact(f, a, b, c, d, e);
    } catch (Throwable t) {
      throw broken(t);
    }
  }

  /// For [NativeSignature#QUICK_BYTES_THIRD].
  static long bytes(MemorySegment f, long a, long b, MemorySegment c, long d, long e, long g) {
    try {
      return (long) BYTES.invokeExact(f, a, b, c, d, e, g);
    } catch (Throwable t) {
      throw broken(t);
    }
  }

  /// For [NativeSignature#QUICK_DOUBLE].
  static long withDouble(MemorySegment f, long a, long b, double c) {
    try {
      return (long) Doubles.GIVE.invokeExact(f, a, b, c);
    } catch (Throwable t) {
      throw broken(t);
    }
  }

  /// For [NativeSignature#QUICK_TO_DOUBLE].
  static double toDouble(MemorySegment f, long a, long b) {
    try {
      return (double) Doubles.TAKE.invokeExact(f, a, b);
    } catch (Throwable t) {
      throw broken(t);
    }
  }

  /// Unchecked throwables pass as they are: a stack overflow near a downcall must stay one.
  private static RuntimeException broken(Throwable t) {
    if (t instanceof Error error) {
      throw error;
    }
    if (t instanceof RuntimeException exception) {
      throw exception;
    }
    throw new AssertionError("the table of native functions is wrong", t);
  }

  /// Made when the first number with a point comes by: a node that starts has none.
  private static final class Doubles {
    static final MethodHandle GIVE = NativeSignature.QUICK_DOUBLE.prepare();
    static final MethodHandle TAKE = NativeSignature.QUICK_TO_DOUBLE.prepare();
  }

  /// Made when a function of ours first returns text, bytes or a mistake.
  private static final class Results {
    static final MethodHandle CALL = NativeSignature.QUICK_BYTES_SECOND.prepare();
  }
}
