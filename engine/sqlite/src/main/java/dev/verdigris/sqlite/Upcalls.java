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

/// Makes Java methods callable by SQLite. Pointers are `long`, as in [Native].
///
/// Java compiles each type of function to bytecode when it is first made callable, which takes
/// milliseconds, and a node has a dozen types before it serves. So all of them have one, by the
/// same conventions as in [NativeSignature]: of arguments that SQLite does not pass there is anything in the
/// registers, and of a result it reads the part that it declares.
final class Upcalls {
  private static final int WORDS = 6;
  private static final FunctionDescriptor DESCRIPTOR =
      FunctionDescriptor.of(
          JAVA_LONG, Collections.nCopies(WORDS, JAVA_LONG).toArray(MemoryLayout[]::new));
  private static final MethodHandle CALL = call();

  private Upcalls() {}

  /// What SQLite calls. Nothing may escape: a `Throwable` that leaves it ends the process.
  ///
  /// Only as many arguments count as SQLite has for it, and of those that it declares as `int`
  /// only the lower half: cast them.
  @FunctionalInterface
  interface Upcall {
    long call(long a, long b, long c, long d, long e, long f);
  }

  /// Native code that calls `target`, for as long as the process lives.
  static MemorySegment stub(Upcall target) {
    return stub(target, Arena.global());
  }

  /// Native code that calls `target` for as long as `arena` lives.
  @SuppressWarnings("restricted")
  static MemorySegment stub(Upcall target, Arena arena) {
    return Linker.nativeLinker().upcallStub(CALL.bindTo(target), DESCRIPTOR, arena);
  }

  /// Has Java compile what all stubs share.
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
      throw new LinkageError("Upcall has no method like that", e);
    }
  }
}
