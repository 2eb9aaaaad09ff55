package dev.verdigris.sqlite;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_DOUBLE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Implements a [TableFunction] as an eponymous-only virtual table module.
///
/// The module allocates two structs with `sqlite3_malloc64` and frees them when SQLite calls back:
/// the table (`sqlite3_vtab`, three words used by SQLite) and the cursor (`sqlite3_vtab_cursor`,
/// one word used by SQLite and one for the index into `cursors`).
///
/// Sources: sqlite.org/vtab.html; the struct layouts in `sqlite3.h`.
final class TableModule implements UpcallTarget {
  private static final int OK = ResultCode.OK;

  /// `struct sqlite3_module` up to version 4: `iVersion`, then 24 functions, zero if absent.
  private static final int MODULE_BYTES = 200;

  // Word offsets in `struct sqlite3_module`.
  private static final int CONNECT = 2;
  private static final int BEST_INDEX = 3;
  private static final int DISCONNECT = 4;
  private static final int OPEN = 6;
  private static final int CLOSE = 7;
  private static final int FILTER = 8;
  private static final int NEXT = 9;
  private static final int EOF = 10;
  private static final int COLUMN = 11;
  private static final int ROWID = 12;

  private static final int TABLE_BYTES = 24;
  private static final int TABLE_ERROR = 16;
  private static final int CURSOR_BYTES = 16;
  private static final int CURSOR_ROWS = 8;

  // Offsets in `struct sqlite3_index_info`, and the element sizes of the arrays it points to.
  private static final int INFO_CONSTRAINTS = 8;
  private static final int INFO_USAGES = 32;
  private static final int INFO_COST = 64;
  private static final int CONSTRAINT_BYTES = 12;
  private static final int USAGE_BYTES = 8;
  private static final byte CONSTRAINT_EQ = 2;

  private static final int VTAB_INNOCUOUS = 2;

  private static final TableFunction NONE =
      new TableFunction() {
        @Override
        public List<String> columns() {
          return List.of();
        }

        @Override
        public List<String> parameters() {
          return List.of();
        }

        @Override
        public Rows rows(Arguments arguments) {
          throw new IllegalStateException("table function called after its connection was closed");
        }
      };
  private static final Pool<TableModule> POOL = new Pool<>(TableModule::new);

  /// `struct sqlite3_module`.
  final MemorySegment struct = Arena.global().allocate(MODULE_BYTES, Long.BYTES); // all zero

  private TableFunction function = NONE;
  private UpcallFailures failures = new UpcallFailures();
  private int columns;
  private int parameters;
  private final ArrayList<Cursor> cursors = new ArrayList<>();
  private final ArrayDeque<Integer> closedCursors = new ArrayDeque<>();
  private final Arguments arguments = new Arguments();
  private final FunctionResult result = new FunctionResult();

  private TableModule() {
    put(CONNECT, (db, _, _, _, outTable, _) -> connect(db, outTable));
    put(BEST_INDEX, (_, info, _, _, _, _) -> bestIndex(info));
    put(DISCONNECT, (table, _, _, _, _, _) -> disconnect(table));
    put(OPEN, (_, outCursor, _, _, _, _) -> open(outCursor));
    put(CLOSE, (cursor, _, _, _, _, _) -> close(cursor));
    put(FILTER, (cursor, _, _, count, values, _) -> filter(cursor, (int) count, values));
    put(NEXT, (cursor, _, _, _, _, _) -> next(cursor));
    put(EOF, (cursor, _, _, _, _, _) -> eof(cursor));
    put(COLUMN, (cursor, context, column, _, _, _) -> column(cursor, context, (int) column));
    put(ROWID, (cursor, outRowid, _, _, _, _) -> rowid(cursor, outRowid));
  }

  private void put(int word, Upcalls.Upcall method) {
    struct.setAtIndex(JAVA_LONG, word, Upcalls.stub(method).address());
  }

  static TableModule of(TableFunction function, UpcallFailures failures) {
    TableModule module = POOL.take();
    module.function = function;
    module.failures = failures;
    module.columns = function.columns().size();
    module.parameters = function.parameters().size();
    return module;
  }

  @Override
  public void release() {
    function = NONE;
    failures = new UpcallFailures();
    cursors.clear();
    closedCursors.clear();
    POOL.release(this);
  }

  private static String declaration(TableFunction function) {
    var names = new StringJoiner(", ", "CREATE TABLE x(", ")");
    function.columns().forEach(name -> names.add(quoted(name)));
    function.parameters().forEach(name -> names.add(quoted(name) + " HIDDEN"));
    return names.toString();
  }

  private static String quoted(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  private int connect(long db, long outTable) {
    try (Arena memory = Arena.ofConfined()) {
      int result = Native.tableConfig(db, VTAB_INNOCUOUS);
      if (result == OK) {
        MemorySegment sql = memory.allocateFrom(declaration(function), StandardCharsets.UTF_8);
        result = Native.declareTable(db, sql);
      }
      return result == OK ? allocate(TABLE_BYTES, outTable) : result;
    } catch (Throwable t) {
      failures.record(t);
      return ResultCode.ERROR;
    }
  }

  private int disconnect(long table) {
    Native.free(table);
    return OK;
  }

  /// Uses equality constraints on the parameters as arguments, in order and without gaps. Any other
  /// plan is rejected, because the function would run without an argument that the query supplies.
  private int bestIndex(long info) {
    try {
      MemorySegment memory = Native.MEMORY;
      int count = memory.get(JAVA_INT, info);
      long constraints = Native.readPointer(info + INFO_CONSTRAINTS);
      long usages = Native.readPointer(info + INFO_USAGES);
      int given = 0;
      int unusable = 0;
      for (int i = 0; i < count; i++) {
        long constraint = constraints + (long) i * CONSTRAINT_BYTES;
        int parameter = memory.get(JAVA_INT, constraint) - columns;
        if (parameter < 0 || memory.get(JAVA_BYTE, constraint + 4) != CONSTRAINT_EQ) {
          continue;
        }
        int bit = 1 << parameter;
        if (memory.get(JAVA_BYTE, constraint + 5) == 0) {
          unusable |= bit;
        } else if ((given & bit) == 0) {
          given |= bit;
          long usage = usages + (long) i * USAGE_BYTES;
          memory.set(JAVA_INT, usage, parameter + 1); // position in the argument list
          memory.set(JAVA_BYTE, usage + 4, (byte) 1); // SQLite need not recheck the constraint
        }
      }
      boolean hasGap = (given & (given + 1)) != 0;
      if (hasGap || (unusable & ~given) != 0) {
        return ResultCode.CONSTRAINT;
      }
      int missing = parameters - Integer.bitCount(given);
      memory.set(JAVA_DOUBLE, info + INFO_COST, 1_000.0 * Math.pow(1_000, missing));
      return OK;
    } catch (Throwable t) {
      failures.record(t);
      return ResultCode.ERROR;
    }
  }

  private int open(long outCursor) {
    try {
      int result = allocate(CURSOR_BYTES, outCursor);
      if (result == OK) {
        Integer reused = closedCursors.poll();
        int index = reused == null ? cursors.size() : reused;
        if (reused == null) {
          cursors.add(new Cursor());
        }
        Native.MEMORY.set(JAVA_LONG, Native.readPointer(outCursor) + CURSOR_ROWS, index);
      }
      return result;
    } catch (Throwable t) {
      failures.record(t);
      return ResultCode.NOMEM;
    }
  }

  private int close(long cursor) {
    try {
      int index = (int) Native.readPointer(cursor + CURSOR_ROWS);
      cursors.set(index, new Cursor());
      closedCursors.push(index);
      Native.free(cursor);
      return OK;
    } catch (Throwable t) {
      failures.record(t);
      return ResultCode.ERROR;
    }
  }

  private int filter(long cursor, int count, long values) {
    failures.enter();
    try {
      arguments.pointAt(count, values);
      cursor(cursor).start(function.rows(arguments));
      return OK;
    } catch (Throwable t) {
      return reportError(cursor, t);
    } finally {
      failures.leave();
    }
  }

  private int next(long cursor) {
    failures.enter();
    try {
      cursor(cursor).advance();
      return OK;
    } catch (Throwable t) {
      return reportError(cursor, t);
    } finally {
      failures.leave();
    }
  }

  /// This callback cannot report an error, so it returns the state cached by [#filter] and [#next].
  private int eof(long cursor) {
    try {
      return cursor(cursor).hasRow ? 0 : 1;
    } catch (Throwable t) {
      failures.record(t);
      return 1;
    }
  }

  private int column(long cursor, long context, int column) {
    failures.enter();
    long outerContext = result.currentContext();
    try {
      result.pointAt(context);
      cursor(cursor).rows().column(column, result);
    } catch (Throwable t) {
      failures.record(t);
      result.pointAt(context);
      result.setFailure(t);
    } finally {
      failures.leave();
      result.pointAt(outerContext);
    }
    return OK; // any error has been set on the context
  }

  private int rowid(long cursor, long outRowid) {
    try {
      Native.MEMORY.set(JAVA_LONG, outRowid, cursor(cursor).rowid);
      return OK;
    } catch (Throwable t) {
      failures.record(t);
      return ResultCode.ERROR;
    }
  }

  private Cursor cursor(long cursor) {
    return cursors.get((int) Native.readPointer(cursor + CURSOR_ROWS));
  }

  /// Stores the error message in the table struct, which the cursor's first word points to.
  private int reportError(long cursor, Throwable thrown) {
    failures.record(thrown);
    try {
      byte[] message = UpcallFailures.message(thrown).getBytes(StandardCharsets.UTF_8);
      long text = Native.malloc(message.length + 1L);
      if (text != 0) {
        MemorySegment.copy(message, 0, Native.MEMORY, JAVA_BYTE, text, message.length);
        Native.MEMORY.set(JAVA_BYTE, text + message.length, (byte) 0);
        Native.MEMORY.set(JAVA_LONG, Native.readPointer(cursor) + TABLE_ERROR, text);
      }
      return ResultCode.ERROR;
    } catch (Throwable _) {
      return ResultCode.NOMEM;
    }
  }

  private static int allocate(int bytes, long out) {
    long pointer = Native.malloc(bytes);
    if (pointer == 0) {
      return ResultCode.NOMEM;
    }
    Native.MEMORY.asSlice(pointer, bytes).fill((byte) 0);
    Native.MEMORY.set(JAVA_LONG, out, pointer);
    return OK;
  }

  /// The state of one scan.
  private static final class Cursor {
    private TableFunction.@Nullable Rows rows;
    private boolean hasRow;
    private long rowid;

    void start(TableFunction.Rows started) throws Exception {
      rows = started;
      rowid = 1;
      hasRow = started.hasRow();
    }

    void advance() throws Exception {
      rows().advance();
      rowid++;
      hasRow = rows().hasRow();
    }

    TableFunction.Rows rows() {
      TableFunction.Rows started = rows;
      if (started == null) {
        throw new IllegalStateException("the scan has not been started");
      }
      return started;
    }
  }
}
