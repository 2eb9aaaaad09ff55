package dev.verdigris.bench.accuracy;

import java.time.Duration;
import java.util.Locale;

/// The kind of health check that the instances have.
enum Check {
  HTTP,
  TCP,
  TTL;

  /// How often an instance renews its TTL check.
  static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(1);

  String id() {
    return Instance.SERVICE + "-" + name().toLowerCase(Locale.ROOT);
  }

  /// Returns the definition for the instance at `address`, as JSON.
  String definition(String address) {
    String target = address + ":" + Instance.PORT;
    String schedule = "\"interval\": \"1s\", \"timeout\": \"1s\"";
    String fields =
        switch (this) {
          case HTTP -> "\"http\": \"http://" + target + "/\", " + schedule;
          case TCP -> "\"tcp\": \"" + target + "\", " + schedule;
          case TTL -> "\"ttl\": \"10s\"";
        };
    return "{\"id\": \"" + id() + "\", " + fields + "}";
  }
}
