package dev.verdigris.http;

import dev.verdigris.http.message.ErrorCode;
import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.http.message.Response;
import dev.verdigris.http.result.RowFormat;
import dev.verdigris.http.statement.SqlFailureException;
import dev.verdigris.http.statement.SqlStatement;
import dev.verdigris.http.statement.StatementDigest;
import dev.verdigris.http.transport.Exchange;
import dev.verdigris.store.IdempotencyKeys;
import dev.verdigris.store.LocalSession;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A transaction with the header `idempotency-key`.
///
/// @param digest covers the statements and the format of the response
record IdempotentRequest(IdempotencyKeys.Key key, String digest) {
  static final String REPLAYED_HEADER = "verdigris-replayed";

  private static final Pattern KEY = Pattern.compile("[ -~]{1,255}");

  /// @return null if the request has no key
  /// @throws HttpStatusException with 400 if the key is malformed
  static @Nullable IdempotentRequest of(
      Exchange exchange, List<SqlStatement> statements, RowFormat format) {
    String key = exchange.head().idempotencyKey();
    if (key == null) {
      return null;
    }
    if (!KEY.matcher(key).matches()) {
      throw HttpStatusException.text(
          400, "the header idempotency-key must have 1 to 255 printable ASCII characters");
    }
    return new IdempotentRequest(
        new IdempotencyKeys.Key(exchange.principal().identity().name(), key),
        StatementDigest.of(statements)
            + (format.hasNames() ? " objects" : "")
            + (format.isLossless() ? " lossless" : ""));
  }

  /// Returns the response to the first request with this key, or null if this is the first.
  ///
  /// @throws HttpStatusException with 422 if that request was different
  @Nullable Response findResponse(LocalSession session, RequestMemory.Reservation memory) {
    IdempotencyKeys.Entry entry = session.findIdempotencyKey(key, Instant.now());
    if (entry == null) {
      return null;
    }
    if (!entry.request().equals(digest)) {
      throw HttpStatusException.json(
          ErrorCode.IDEMPOTENCY_KEY_REUSED,
          "this idempotency key was used for a different request: generate a new key for each"
              + " transaction");
    }
    if (!memory.tryReserveResponse(entry.result().length())) {
      throw SqlFailureException.busy("the memory budget for responses is exhausted; retry later");
    }
    return Response.json(200, entry.result().getBytes(StandardCharsets.UTF_8))
        .withPosition(entry.position());
  }

  /// @throws SqlFailureException if the response is too large to store
  void saveResponse(LocalSession session, Response response) {
    if (response.body().length > IdempotencyKeys.RESULT_BYTES_MAX) {
      throw SqlFailureException.tooLarge(
          "the response to a transaction with an idempotency key can be at most "
              + (IdempotencyKeys.RESULT_BYTES_MAX >> 20)
              + " MiB: return less, or split the transaction");
    }
    session.saveIdempotencyKey(
        key,
        new IdempotencyKeys.Entry(
            digest, new String(response.body(), StandardCharsets.UTF_8), response.position()),
        Instant.now());
  }
}
