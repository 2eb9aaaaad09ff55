package dev.verdigris.http.message;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// A request body, read by the thread that handles the request.
public sealed interface RequestBody permits StreamingBody, RequestBody.Buffered {
  /// Returns the length in bytes, or a negative value if it is unknown.
  long length();

  /// Creates a parser for the body. May be called only once.
  ///
  /// @param memory the reservation that the bytes read are charged to
  JsonParser parser(JsonFactory factory, RequestMemory.Reservation memory);

  /// Reads and discards the rest of the body, up to `bytesMax`, so that the connection can be
  /// reused.
  ///
  /// @return whether the end of the body was reached
  boolean drain(int bytesMax, Duration timeout);

  /// Signals that no more data will arrive. May be called from any thread.
  ///
  /// @param error the reason, or null if the body is complete
  void end(@Nullable String error);

  /// Releases any unread data.
  void abandon();

  /// A body that was fully received before handling began.
  record Buffered(byte[] bytes) implements RequestBody {
    @Override
    public long length() {
      return bytes.length;
    }

    @Override
    public JsonParser parser(JsonFactory factory, RequestMemory.Reservation memory) {
      memory.chargeRead(bytes.length);
      return factory.createParser(ObjectReadContext.empty(), bytes);
    }

    @Override
    public boolean drain(int bytesMax, Duration timeout) {
      return true;
    }

    @Override
    public void end(@Nullable String error) {}

    @Override
    public void abandon() {}
  }
}
