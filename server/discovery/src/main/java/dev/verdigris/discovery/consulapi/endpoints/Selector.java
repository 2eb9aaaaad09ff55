package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.discovery.consulapi.http.ApiException;
import dev.verdigris.discovery.consulapi.http.Request;
import dev.verdigris.discovery.consulapi.json.Filter;
import dev.verdigris.discovery.consulapi.json.FilterException;
import dev.verdigris.discovery.consulapi.json.JsonType;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The `filter` parameter of a request.
///
/// @param filter null if the request has none
record Selector<T>(@Nullable Predicate<T> filter) {
  /// How long a filter may run over one result.
  private static final Duration TIME_MAX = Duration.ofSeconds(5);

  static <T> Selector<T> parse(Request request, JsonType<T> type) {
    String expression = request.text("filter");
    try {
      return new Selector<>(expression.isBlank() ? null : Filter.compile(expression, type));
    } catch (FilterException invalid) {
      throw ApiException.badRequest("invalid filter: " + invalid.getMessage());
    }
  }

  /// Returns the predicate for one result. It throws [ApiException] when its time is up.
  Predicate<T> start() {
    Predicate<T> test = filter;
    if (test == null) {
      return _ -> true;
    }
    long start = System.nanoTime();
    return value -> {
      if (System.nanoTime() - start > TIME_MAX.toNanos()) {
        throw ApiException.badRequest(
            "the filter ran for more than " + TIME_MAX.toSeconds() + " seconds; simplify it");
      }
      return test.test(value);
    };
  }
}
