package dev.verdigris.discovery.consulapi.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ResponseCacheTest {
  private ResponseCache cache = new ResponseCache(25_000);
  private final List<String> rendered = new ArrayList<>();

  private void get(String key, long index, int status, int bytes) {
    var _ =
        cache.get(
            key,
            index,
            () -> {
              rendered.add(key);
              return CompletableFuture.completedFuture(
                  Response.raw(new byte[bytes]).withStatus(status));
            });
  }

  @Test
  void evictsTheLeastRecentlyUsedResponse() {
    for (String key : List.of("a", "b", "a", "c", "c", "c", "a", "b")) {
      get(key, 1, 200, 10_000);
    }
    assertThat(rendered).containsExactly("a", "b", "c", "c", "b");
  }

  @Test
  void responsesThatAreReadOnceEvictNothing() {
    for (String key : List.of("a", "b", "c", "d", "e", "a", "b")) {
      get(key, 1, 200, 10_000);
    }
    assertThat(rendered).containsExactly("a", "b", "c", "d", "e");
  }

  @Test
  void replacedResponseFreesItsMemory() {
    get("a", 1, 200, 10_000);
    for (int index = 1; index <= 3; index++) {
      get("b", index, 200, 10_000);
    }
    get("a", 1, 200, 10_000);
    assertThat(rendered).containsExactly("a", "b", "b", "b");
  }

  @Test
  void keepsNeitherErrorsNorVeryLargeResponses() {
    for (int i = 0; i < 2; i++) {
      get("error", 1, 503, 1);
      get("large", 1, 200, 20_000);
    }
    assertThat(rendered).hasSize(4);
  }

  @Test
  void responsesThatAreReadOnceDoNotFillALargeCache() {
    cache = new ResponseCache(16 << 20);
    for (String key : List.of("a", "b", "c", "a", "b", "c", "c")) {
      get(key, 1, 200, 1_000_000);
    }
    assertThat(rendered).containsExactly("a", "b", "c", "c");
  }
}
