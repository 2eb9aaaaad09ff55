package dev.verdigris.sqlite;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A VFS shim that interrupts SQLite while it merges the runs of an external sort. Thread-safe.
///
/// The merge starts by loading one row of every run, without calling the progress handler. If rows
/// are as large as runs, that is all of the data. The shim fails those reads. Other files keep the
/// methods of the default VFS.
///
/// Sources: sqlite.org/c3ref/vfs.html and sqlite.org/c3ref/io_methods.html.
public final class InterruptibleSorts {
  // Sizes and indexes in words, for version 3 of `sqlite3_vfs` and 1 of `sqlite3_io_methods`.
  private static final int VFS_WORDS = 21;
  private static final int VFS_NAME = 3;
  private static final int VFS_OPEN = 5;
  private static final int METHODS_WORDS = 13;
  private static final int METHOD_READ = 2;
  private static final int METHOD_CONTROL = 10;

  private static final int OPEN_TEMP_JOURNAL = 0x1000;
  private static final int CONTROL_MMAP_SIZE = 18;

  private static final ThreadLocal<@Nullable BooleanSupplier> CONDITION = new ThreadLocal<>();

  /// The replacement for each of the library's few static method tables.
  private static final Map<Long, Long> METHODS = new ConcurrentHashMap<>();

  /// The name under which the shim is registered.
  static final MemorySegment NAME = register();

  private InterruptibleSorts() {}

  /// Interrupts the calling thread's merges while `condition` is true; null removes the condition.
  /// The condition must not throw.
  public static void stopWhen(@Nullable BooleanSupplier condition) {
    CONDITION.set(condition);
  }

  private static MemorySegment register() {
    long original = Native.defaultVfs();
    MemorySegment vfs = copy(original, VFS_WORDS, 3);
    MemorySegment name = Arena.global().allocateFrom("verdigris");
    vfs.setAtIndex(JAVA_LONG, VFS_NAME, name.address());
    MemorySegment open = function(vfs, VFS_OPEN);
    override(
        vfs,
        VFS_OPEN,
        (_, path, file, flags, outFlags, _) -> {
          int result = (int) Downcalls.words(open, original, path, file, flags, outFlags);
          if (result == ResultCode.OK && (flags & OPEN_TEMP_JOURNAL) != 0) {
            long methods = words(file, 1).get(JAVA_LONG, 0);
            setMethods(file, METHODS.computeIfAbsent(methods, InterruptibleSorts::detectSorter));
          }
          return result;
        });
    Native.registerVfs(vfs);
    return name;
  }

  /// The rollback journal of a temporary table has the same flags, and its reads must not fail. Only
  /// the sorter sets a mapping size.
  private static long detectSorter(long original) {
    long interruptible = interruptReads(original);
    MemorySegment methods = copy(original, METHODS_WORDS, 1);
    MemorySegment control = function(methods, METHOD_CONTROL);
    override(
        methods,
        METHOD_CONTROL,
        (file, operation, argument, _, _, _) -> {
          if ((int) operation == CONTROL_MMAP_SIZE) {
            setMethods(file, interruptible);
          }
          return Downcalls.words(control, file, operation, argument);
        });
    return methods.address();
  }

  private static long interruptReads(long original) {
    MemorySegment methods = copy(original, METHODS_WORDS, 1);
    MemorySegment read = function(methods, METHOD_READ);
    override(
        methods,
        METHOD_READ,
        (file, buffer, bytes, offset, _, _) -> {
          BooleanSupplier condition = CONDITION.get();
          return condition != null && condition.getAsBoolean()
              ? ResultCode.INTERRUPT
              : Downcalls.words(read, file, buffer, bytes, offset);
        });
    return methods.address();
  }

  private static void setMethods(long file, long methods) {
    words(file, 1).set(JAVA_LONG, 0, methods);
  }

  private static MemorySegment function(MemorySegment table, int index) {
    return MemorySegment.ofAddress(table.getAtIndex(JAVA_LONG, index));
  }

  private static void override(MemorySegment table, int index, Upcalls.Upcall upcall) {
    table.setAtIndex(JAVA_LONG, index, Upcalls.stub(upcall).address());
  }

  /// Copies the start of a table, and labels it with the version that has this size.
  private static MemorySegment copy(long table, int count, int version) {
    MemorySegment copy = Arena.global().allocate(JAVA_LONG, count).copyFrom(words(table, count));
    copy.set(JAVA_INT, 0, version);
    return copy;
  }

  private static MemorySegment words(long address, int count) {
    return Native.MEMORY.asSlice(address, (long) count * Long.BYTES);
  }
}
