package dev.verdigris.sqlite;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/// Measures the memory that SQLite allocates. The bundled library is built without its own
/// statistics and heap limit, so the figures come from the C library and the kernel. Thread-safe.
///
/// Sources: `mallinfo2(3)`, `malloc_trim(3)` and `proc_pid_stat(5)`.
public final class NativeMemory {
  /// The result of a measurement that this platform does not support.
  public static final long UNKNOWN = -1;

  private static final Path PROCESS = Path.of("/proc/self");

  /// The index of `minflt` among the fields that follow the command name.
  private static final int MINOR_FAULTS_FIELD = 7;

  private static final ThreadLocal<Path> THREAD = ThreadLocal.withInitial(NativeMemory::findThread);

  private NativeMemory() {}

  /// Returns the bytes that the whole process currently holds from `malloc`, or [#UNKNOWN] without
  /// glibc 2.33 or later. A call may take a millisecond.
  public static long allocatedBytes() {
    MethodHandle function = Malloc.INFO;
    if (function == null) {
      return UNKNOWN;
    }
    try (Arena arena = Arena.ofConfined()) {
      var info = (MemorySegment) function.invokeExact((SegmentAllocator) arena);
      return info.getAtIndex(JAVA_LONG, Malloc.MAPPED_FIELD)
          + info.getAtIndex(JAVA_LONG, Malloc.IN_USE_FIELD);
    } catch (RuntimeException | Error unchecked) {
      throw unchecked;
    } catch (Throwable impossible) {
      throw new AssertionError("mallinfo2 threw a checked exception", impossible);
    }
  }

  /// Returns freed memory to the kernel. Does nothing without glibc.
  public static void trim() {
    try {
      if (Malloc.TRIM != null) {
        var _ = (int) Malloc.TRIM.invokeExact(0L);
      }
    } catch (RuntimeException | Error unchecked) {
      throw unchecked;
    } catch (Throwable impossible) {
      throw new AssertionError("malloc_trim threw a checked exception", impossible);
    }
  }

  /// Returns the argument of [#pageFaults] for the calling platform thread.
  public static Path currentThread() {
    return THREAD.get();
  }

  /// Returns how many pages the whole process has touched for the first time, or [#UNKNOWN].
  public static long processPageFaults() {
    return pageFaults(PROCESS);
  }

  /// Returns how many pages a thread has touched for the first time, or [#UNKNOWN].
  public static long pageFaults(Path thread) {
    try {
      String stat = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return Long.parseLong(fields[MINOR_FAULTS_FIELD]);
    } catch (IOException | NumberFormatException | IndexOutOfBoundsException _) {
      return UNKNOWN;
    }
  }

  private static Path findThread() {
    Path link = Path.of("/proc/thread-self");
    try {
      return link.resolveSibling(Files.readSymbolicLink(link));
    } catch (IOException _) {
      return PROCESS;
    }
  }

  /// Linked on first use, which is not during startup.
  private static final class Malloc {
    private static final int FIELDS = 10;
    static final int MAPPED_FIELD = 4;
    static final int IN_USE_FIELD = 7;
    static final @Nullable MethodHandle INFO =
        link(
            "mallinfo2",
            FunctionDescriptor.of(
                MemoryLayout.structLayout(
                    Collections.nCopies(FIELDS, JAVA_LONG).toArray(MemoryLayout[]::new))));
    static final @Nullable MethodHandle TRIM =
        link("malloc_trim", FunctionDescriptor.of(JAVA_INT, JAVA_LONG));

    @SuppressWarnings("restricted")
    private static @Nullable MethodHandle link(String name, FunctionDescriptor signature) {
      Linker linker = Linker.nativeLinker();
      return linker
          .defaultLookup()
          .find(name)
          .map(address -> linker.downcallHandle(address, signature))
          .orElse(null);
    }
  }
}
