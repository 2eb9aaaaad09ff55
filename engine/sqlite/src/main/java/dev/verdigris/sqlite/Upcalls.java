package dev.verdigris.sqlite;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Collections;

/// Creates native stubs through which SQLite calls Java. Pointers are `long` values, as in
/// [Native].
///
/// The JVM generates bytecode for each distinct callback signature on first use, which takes
/// milliseconds, and a node needs a dozen signatures at startup. All callbacks therefore share one
/// signature, relying on the same calling conventions as [NativeSignature]: arguments that SQLite
/// does not pass contain arbitrary register values, and SQLite reads only the declared part of the
/// result.
final class Upcalls {
  private static final int WORDS = 6;
  private static final FunctionDescriptor DESCRIPTOR =
      FunctionDescriptor.of(
          JAVA_LONG, Collections.nCopies(WORDS, JAVA_LONG).toArray(MemoryLayout[]::new));
  private static final MethodHandle CALL = call();

  private Upcalls() {}

  /// A callback from SQLite. It must not throw: an escaping `Throwable` terminates the process.
  ///
  /// Only the arguments that SQLite declares are valid, and for those declared as `int` only the
  /// lower half is, so cast them.
  @FunctionalInterface
  interface Upcall {
    long call(long a, long b, long c, long d, long e, long f);
  }

  /// Returns a stub that calls `target` and stays valid until the process exits.
  static MemorySegment stub(Upcall target) {
    return stub(target, Arena.global());
  }

  /// Returns a stub that calls `target` and stays valid until `arena` is closed.
  @SuppressWarnings("restricted")
  static MemorySegment stub(Upcall target, Arena arena) {
    return Linker.nativeLinker().upcallStub(CALL.bindTo(target), DESCRIPTOR, arena);
  }

  /// Makes the JVM generate the code that all stubs share.
  static void prepare() {
    try (Arena arena = Arena.ofConfined()) {
      stub((_, _, _, _, _, _) -> 0, arena);
    }
  }

  private static MethodHandle call() {
    try {
      return MethodHandles.lookup()
          .findVirtual(
              Upcall.class,
              "call",
              MethodType.methodType(long.class, Collections.nCopies(WORDS, long.class)));
    } catch (NoSuchMethodException | IllegalAccessException e) {
      throw new LinkageError("cannot look up Upcall.call", e);
    }
  }
}
