package dev.verdigris.cli.load;

import dev.verdigris.cli.load.RejectionLocator.Rejection;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Sends the rows in batches, one transaction at a time and in order, so that the loaded rows are
/// always a prefix of the input. Another thread prepares the next batch meanwhile.
final class Loader {
  /// How far a load has come.
  ///
  /// @param rows the number of rows that this run has committed
  /// @param last the last of these rows
  /// @param inDoubt the rows of a transaction whose response was lost
  /// @param failure why the load has stopped, or null if it is complete
  record Outcome(long rows, @Nullable Row last, List<Row> inDoubt, @Nullable String failure) {}

  /// A busy node has changed nothing, so the request is repeated with doubling delays.
  private static final int ATTEMPTS_MAX = 6;

  private static final Duration FIRST_DELAY = Duration.ofMillis(250);

  /// Ends the wait for a node whose host has crashed.
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  /// How long Ctrl-C waits for the outcome of the current transaction.
  private static final Duration GRACE = Duration.ofSeconds(10);

  /// The statuses with which a node rejects a statement or a value.
  private static final Set<Integer> CAUSED_BY_ROWS = Set.of(400, 413, 500);

  private static final String INTERRUPTED = "interrupted";
  private static final long POLL_MILLIS = 100;
  private static final int NO_RESPONSE = 0;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int BAD_GATEWAY = 502;
  private static final int UNAVAILABLE = 503;
  private static final int GATEWAY_TIMEOUT = 504;

  private final VerdigrisClient node;
  private final RowMapper input;
  private final InsertStatements statements;
  private final Consumer<String> notices;
  private long loaded;
  private @Nullable Row last;
  private List<Row> inDoubt = List.of();

  Loader(
      VerdigrisClient node,
      RowMapper input,
      InsertStatements statements,
      Consumer<String> notices) {
    this.node = node;
    this.input = input;
    this.statements = statements;
    this.notices = notices;
  }

  /// @param preamble statements to run in the first transaction
  /// @param isInterrupted tests whether to stop before the next transaction
  /// @param progress receives the number of committed rows
  Outcome run(List<Statement> preamble, BooleanSupplier isInterrupted, LongConsumer progress)
      throws InterruptedException {
    // Daemons, because a read from a pipe or from a stalled node may never return.
    ExecutorService threads =
        Executors.newFixedThreadPool(2, Thread.ofPlatform().name("load-", 1).daemon().factory());
    try {
      Optional<Batch> batch = nextBatch(threads.submit(() -> read(preamble)), isInterrupted);
      while (batch.isPresent()) {
        Future<Optional<Batch>> next = threads.submit(() -> read(List.of()));
        send(batch.get(), threads, isInterrupted);
        progress.accept(loaded);
        batch = nextBatch(next, isInterrupted);
      }
      return new Outcome(loaded, last, inDoubt, null);
    } catch (LoadException failure) {
      return new Outcome(loaded, last, inDoubt, failure.problem());
    } finally {
      threads.shutdown();
    }
  }

  private Optional<Batch> read(List<Statement> preamble) {
    var rows = new ArrayList<Row>();
    for (long weight = 0; rows.size() < Batch.ROWS_MAX && weight < Batch.WEIGHT_MAX; ) {
      Row row = input.next();
      if (row == null) {
        break;
      }
      rows.add(row);
      weight += row.weight();
    }
    return rows.isEmpty() && preamble.isEmpty()
        ? Optional.empty()
        : Optional.of(Batch.of(preamble, rows, statements));
  }

  private static Optional<Batch> nextBatch(
      Future<Optional<Batch>> next, BooleanSupplier isInterrupted) throws InterruptedException {
    Optional<Batch> batch = await(next, isInterrupted, Duration.ZERO);
    // Ctrl-C also ends the program that feeds a pipe, whose last row may then be incomplete.
    if (batch.isPresent() && isInterrupted.getAsBoolean()) {
      throw new LoadException(INTERRUPTED);
    }
    return batch;
  }

  /// @param grace how long to keep waiting after an interruption
  private static <T> T await(Future<T> result, BooleanSupplier isInterrupted, Duration grace)
      throws InterruptedException {
    for (long left = grace.toMillis();
        left >= 0;
        left -= isInterrupted.getAsBoolean() ? POLL_MILLIS : 0) {
      try {
        return result.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException _) {
        // Check for an interruption again.
      } catch (ExecutionException failure) {
        throw switch (failure.getCause()) {
          case LoadException invalid -> invalid;
          case ClientException rejection -> rejection;
          case null, default ->
              new LoadException("this is a bug in verdigris: " + failure.getCause());
        };
      }
    }
    throw new LoadException(INTERRUPTED);
  }

  private void send(Batch batch, ExecutorService threads, BooleanSupplier isInterrupted)
      throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        inDoubt = batch.rows();
        await(
            threads.submit(() -> node.transact(batch.request(), TIMEOUT, notices)),
            isInterrupted,
            GRACE);
        inDoubt = List.of();
        break;
      } catch (ClientException failure) {
        inDoubt = mayHaveCommitted(failure) ? batch.rows() : List.of();
        boolean isBusy = failure.status() == UNAVAILABLE || failure.status() == TOO_MANY_REQUESTS;
        if (!isBusy || attempt == ATTEMPTS_MAX || isInterrupted.getAsBoolean()) {
          throw new LoadException(explain(batch, failure));
        }
        Thread.sleep(FIRST_DELAY.multipliedBy(1L << (attempt - 1)));
      }
    }
    loaded += batch.rows().size();
    last = batch.rows().isEmpty() ? last : batch.rows().getLast();
  }

  /// A proxy in front of the node returns 502 or 504 if it gets no response.
  private static boolean mayHaveCommitted(ClientException failure) {
    return failure.status() == NO_RESPONSE
        ? !String.valueOf(failure.getMessage()).endsWith(": Connection refused")
        : failure.status() == BAD_GATEWAY || failure.status() == GATEWAY_TIMEOUT;
  }

  private String explain(Batch batch, ClientException failure) {
    if (!CAUSED_BY_ROWS.contains(failure.status())) {
      return String.valueOf(failure.getMessage());
    }
    Rejection rejection = new RejectionLocator(node, statements).locate(batch, failure);
    String cause = LoadException.printable(rejection.cause()) + remedy(batch, rejection.cause());
    Row row = rejection.row();
    if (row != null) {
      return input.location(row.line(), row.number()) + ": " + cause;
    }
    return batch.rows().isEmpty() || !batch.preamble().isEmpty()
        ? cause
        : "lines %d to %d: %s"
            .formatted(batch.rows().getFirst().line(), batch.rows().getLast().line(), cause);
  }

  private String remedy(Batch batch, String cause) {
    if (!cause.startsWith("UNIQUE constraint failed") || !statements.conflictKey().isEmpty()) {
      return "";
    }
    return batch.preamble().isEmpty()
        ? "; the table or an earlier row has the same value. To update that row, specify --upsert"
        : "; an earlier row has the same key. Specify --key, --generate-key or --upsert";
  }
}
