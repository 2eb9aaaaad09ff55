package dev.verdigris.postgres.rows;

import dev.verdigris.postgres.wire.MessageWriter;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;

/// Result rows that SQLite produces on demand. They come from the snapshot taken at the first row,
/// which is held until the last.
public final class StreamingRows implements Rows {
  /// Called once, when the statement has released its snapshot.
  public interface FinishListener {
    /// @param succeeded false if a row could not be read or sent
    void onFinished(boolean succeeded);
  }

  private final Statement statement;
  private final RowEncoder encoder;
  private final FinishListener finishListener;
  private boolean isAtRow;
  private boolean isFinished;

  /// @param isAtRow whether the statement is already positioned on its first row
  public StreamingRows(
      Statement statement, RowEncoder encoder, boolean isAtRow, FinishListener finishListener) {
    this.statement = statement;
    this.encoder = encoder;
    this.isAtRow = isAtRow;
    this.finishListener = finishListener;
  }

  @Override
  public long send(MessageWriter out, long max) throws IOException {
    long sent = 0;
    boolean succeeded = false;
    try {
      while (sent < max && !isFinished && (isAtRow || statement.step())) {
        isAtRow = false;
        encoder.write(out, statement);
        sent++;
      }
      succeeded = true;
    } finally {
      if (sent < max) {
        finish(succeeded);
      }
    }
    return sent;
  }

  private void finish(boolean succeeded) {
    if (!isFinished) {
      isFinished = true;
      statement.close();
      finishListener.onFinished(succeeded);
    }
  }

  @Override
  public void close() {
    finish(true);
  }
}
