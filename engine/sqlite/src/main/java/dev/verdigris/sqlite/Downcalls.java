package dev.verdigris.sqlite;

import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// Calls native functions through a [NativeSignature]. Unused arguments are passed as zero.
///
/// Results are 64-bit words. If C declares the result as `int`, only the lower half is valid, so
/// cast it before comparing it. A downcall throws nothing itself, so a `Throwable` here indicates a
/// mistake in the function table of [Native].
///
/// The method handle is a constant at each call site and the function address is an argument. Only
/// in this form does the C1 JIT compiler also emit a direct call instead of traversing a chain of
/// handles.
final class Downcalls {
  private static final MethodHandle WORDS = NativeSignature.WORDS.prepare();
  private static final MethodHandle VARIADIC = NativeSignature.VARIADIC.prepare();
  private static final MethodHandle CRITICAL = NativeSignature.CRITICAL_WORDS.prepare();
  private static final MethodHandle BYTES = NativeSignature.CRITICAL_BYTES_THIRD.prepare();

  private Downcalls() {}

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
      throw rethrow(t);
    }
  }

  /// For [NativeSignature#TEN_WORDS]. The last argument is zero.
  static long tenWords(
      MemorySegment f, long a, long b, long c, long d, long e, long g, long h, long i, long j) {
    try {
      return (long)
          NativeSignature.TEN_WORDS.prepare().invokeExact(f, a, b, c, d, e, g, h, i, j, 0L);
    } catch (Throwable t) {
      throw rethrow(t);
    }
  }

  /// For [NativeSignature#VARIADIC].
  static long variadic(MemorySegment f, long a, long b, long c, long d) {
    try {
      return (long) VARIADIC.invokeExact(f, a, b, c, d, 0L, 0L, 0L, 0L, 0L);
    } catch (Throwable t) {
      throw rethrow(t);
    }
  }

  /// For [NativeSignature#CRITICAL_WORDS].
  static long critical(MemorySegment f, long a) {
    return critical(f, a, 0);
  }

  /// For [NativeSignature#CRITICAL_WORDS].
  static long critical(MemorySegment f, long a, long b) {
    return critical(f, a, b, 0);
  }

  /// For [NativeSignature#CRITICAL_WORDS].
  static long critical(MemorySegment f, long a, long b, long c) {
    try {
      return (long) CRITICAL.invokeExact(f, a, b, c);
    } catch (Throwable t) {
      throw rethrow(t);
    }
  }

  /// For [NativeSignature#CRITICAL_BYTES_SECOND].
  static long bytes(MemorySegment f, long a, MemorySegment b, long c, long d, long e) {
    try {
      return (long) Results.CALL.invokeExact(f, a, b, c, d, e);
    } catch (Throwable t) {
      throw rethrow(t);
    }
  }

  /// For [NativeSignature#CRITICAL_BYTES_THIRD].
  static long bytes(MemorySegment f, long a, long b, MemorySegment c, long d, long e, long g) {
    try {
      return (long) BYTES.invokeExact(f, a, b, c, d, e, g);
    } catch (Throwable t) {
      throw rethrow(t);
    }
  }

  /// For [NativeSignature#CRITICAL_DOUBLE].
  static long withDouble(MemorySegment f, long a, long b, double c) {
    try {
      return (long) Doubles.PASS_DOUBLE.invokeExact(f, a, b, c);
    } catch (Throwable t) {
      throw rethrow(t);
    }
  }

  /// For [NativeSignature#CRITICAL_TO_DOUBLE].
  static double toDouble(MemorySegment f, long a, long b) {
    try {
      return (double) Doubles.RETURN_DOUBLE.invokeExact(f, a, b);
    } catch (Throwable t) {
      throw rethrow(t);
    }
  }

  /// Rethrows unchecked throwables unchanged, so that a stack overflow near a downcall is reported
  /// as one.
  private static RuntimeException rethrow(Throwable t) {
    if (t instanceof Error error) {
      throw error;
    }
    if (t instanceof RuntimeException exception) {
      throw exception;
    }
    throw new AssertionError("a native function was called with the wrong signature", t);
  }

  /// Initialized when the first floating-point value is passed, which does not happen during
  /// startup.
  private static final class Doubles {
    static final MethodHandle PASS_DOUBLE = NativeSignature.CRITICAL_DOUBLE.prepare();
    static final MethodHandle RETURN_DOUBLE = NativeSignature.CRITICAL_TO_DOUBLE.prepare();
  }

  /// Initialized when a Java-defined SQL function first returns text, a blob or an error.
  private static final class Results {
    static final MethodHandle CALL = NativeSignature.CRITICAL_BYTES_SECOND.prepare();
  }
}
