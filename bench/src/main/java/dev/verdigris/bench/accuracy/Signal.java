package dev.verdigris.bench.accuracy;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/// A Linux signal. It is sent with `kill(2)`, because starting a program takes too long to pause an
/// agent ten times a second.
enum Signal {
  KILL(9),
  TERM(15),
  CONT(18),
  STOP(19);

  private static final MethodHandle SEND = link();

  private final int number;

  Signal(int number) {
    this.number = number;
  }

  /// Returns false if there is no such process.
  boolean sendTo(long pid) {
    try {
      return (int) SEND.invokeExact((int) pid, number) == 0;
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle link() {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow("kill"),
        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
  }
}
