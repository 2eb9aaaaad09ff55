package dev.verdigris.postgres;

import dev.verdigris.postgres.wire.Outgoing;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;

/// Rows that SQLite finds as they are asked for. They show the database as it was at the first, and
/// hold that until the last.
final class StreamingRows implements Rows {
  /// Is told once that nothing is held any more.
  interface End {
    /// @param isWell false if a row could not be found or sent
    void told(boolean isWell);
  }

  private final Statement statement;
  private final RowForm form;
  private final End end;
  private boolean isAtRow;
  private boolean isOver;

  /// @param isAtRow whether the statement stands on its first row already
  StreamingRows(Statement statement, RowForm form, boolean isAtRow, End end) {
    this.statement = statement;
    this.form = form;
    this.isAtRow = isAtRow;
    this.end = end;
  }

  @Override
  public long send(Outgoing out, long max) throws IOException {
    long sent = 0;
    boolean isWell = false;
    try {
      while (sent < max && !isOver && (isAtRow || statement.step())) {
        isAtRow = false;
        form.write(out, statement);
        sent++;
      }
      isWell = true;
    } finally {
      if (sent < max) {
        end(isWell);
      }
    }
    return sent;
  }

  private void end(boolean isWell) {
    if (!isOver) {
      isOver = true;
      statement.close();
      end.told(isWell);
    }
  }

  @Override
  public void close() {
    end(true);
  }
}
