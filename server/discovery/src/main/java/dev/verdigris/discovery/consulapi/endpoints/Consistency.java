package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Coverage;
import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.consulapi.http.ApiException;
import dev.verdigris.discovery.consulapi.http.Request;
import dev.verdigris.discovery.consulapi.http.Response;
import dev.verdigris.discovery.definition.GoDuration;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Consul's consistency parameters, as they apply to a result from another region.
///
/// @param staleMax the value of `max_stale`; null for any age
record Consistency(boolean isConsistent, boolean isCached, @Nullable Duration staleMax) {
  static Consistency parse(Request request) {
    boolean isConsistent = request.flag("consistent");
    boolean isStale = request.flag("stale");
    boolean isCached = request.flag("cached");
    if (isConsistent && (isStale || isCached)) {
      throw ApiException.badRequest(
          "the parameter consistent cannot be combined with stale or cached");
    }
    String text = request.text("max_stale");
    Duration staleMax = text.isEmpty() ? Duration.ZERO : GoDuration.parse(text);
    if (staleMax == null) {
      throw Request.invalid("max_stale", "a duration with a unit, such as 30s", text);
    }
    return new Consistency(isConsistent, isCached, staleMax.isPositive() ? staleMax : null);
  }

  /// Renders a response, and marks it if it is old or partial. It becomes an error if the client
  /// does not accept that.
  ///
  /// @param topic what the response needs of `catalog`; null for nothing
  Response render(Catalog catalog, @Nullable Topic topic, Function<Lookup, Response> render) {
    var lookup = new Lookup(catalog, false);
    String service = topic instanceof Topic.OfService(String name) ? name : Coverage.EVERYTHING;
    Response response =
        topic == null
            ? render.apply(lookup)
            : lookup.read(catalog, service, () -> render.apply(lookup));
    long age = lookup.ageMillis();
    if (age > 0 && (isConsistent || (staleMax != null && age > staleMax.toMillis()))) {
      response =
          Response.text(
              500,
              "No path to datacenter: it has been silent for "
                  + age / 1000
                  + " s; omit consistent and max_stale to accept that");
    } else if (isConsistent && lookup.isPartial()) {
      response = Response.text(503, "only a summary of the region is available; retry later");
    }
    if (isCached) { // Every response comes from this node's copy, as one from Consul's cache does.
      response = response.withHeader("X-Cache", "HIT").withHeader("Age", Long.toString(age / 1000));
    }
    return response.describing(lookup);
  }
}
