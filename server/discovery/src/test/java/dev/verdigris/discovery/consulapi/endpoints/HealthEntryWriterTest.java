package dev.verdigris.discovery.consulapi.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.NodeLiveness;
import dev.verdigris.json.JsonBytes;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HealthEntryWriterTest {
  private static final List<String> TEXTS =
      List.of("", "web", "db-1", "a \"quote\" \\ and\na line", "größe 😀", "x".repeat(700));

  private final Random random = new Random(1);

  /// The hosts have few names, so many replace another host of the same name in the cache.
  @Test
  void writesTheSameBytesAsTheGeneralType() {
    var writer = new HealthEntryWriter();
    NodeView host = host();
    for (int i = 0; i < 2_000; i++) {
      host = random.nextBoolean() ? host : host();
      var instance =
          new Instance(
              host,
              service(),
              null,
              some(this::check),
              status(),
              Instance.Scope.ALL_HOSTS,
              null,
              i,
              2L * i);
      var expected = new JsonBytes().raw('[');
      ConsulJson.HEALTH_ENTRY.write(expected, instance);
      var actual = new JsonBytes().raw('[');

      writer.write(actual, instance);

      assertThat(decode(actual)).isEqualTo(decode(expected));
    }
  }

  private static String decode(JsonBytes json) {
    return new String(json.toByteArray(), StandardCharsets.UTF_8);
  }

  private NodeView host() {
    var node = new Node(text(), text(), text(), text(), map(), map());
    return new NodeView(
        node, null, NodeLiveness.ALIVE, some(this::check), status(), number(), number());
  }

  private Service service() {
    Service.Extras extras =
        random.nextInt(8) > 0
            ? Service.Extras.NONE
            : new Service.Extras(Map.of(), List.of(), text(), text(), text(), random.nextBoolean());
    var weights = new Service.Weights(number(), number());
    return new Service(text(), text(), some(this::text), text(), number(), map(), weights, extras);
  }

  private Check check() {
    String definition = random.nextBoolean() ? "" : "{\"TCP\":\"größe:80\"}";
    return new Check(text(), text(), text(), text(), status(), text(), text(), 0, definition);
  }

  private Map<String, String> map() {
    var map = new HashMap<String, String>();
    some(this::text).forEach(key -> map.put(key, text()));
    return map;
  }

  private <T> List<T> some(Supplier<T> element) {
    return Stream.generate(element).limit(random.nextInt(3)).toList();
  }

  private Status status() {
    return List.of(Status.values()).get(random.nextInt(Status.values().length));
  }

  private String text() {
    return TEXTS.get(random.nextInt(TEXTS.size()));
  }

  private int number() {
    return random.nextInt(65_536);
  }
}
