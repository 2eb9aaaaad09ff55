package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.http.message.RequestHead;
import dev.verdigris.http.result.ReturnedRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Checks that `docs/reference/http.md` documents every route and limit.
class HttpDocsTest {
  private static final Path DOCUMENT = Path.of("../..", "docs/reference/http.md");

  @Test
  void everyRouteAndLimitIsDocumented() throws IOException {
    String text = Files.readString(DOCUMENT);
    try (HttpNode node = HttpNode.start()) {
      assertThat(node.server.routes())
          .isNotEmpty()
          .allSatisfy(route -> assertThat(text).contains("`" + route + "`"));
    }
    assertThat(text).contains(RequestHead.ENDPOINT_HEADER);
    var requests = HttpLimits.Requests.DEFAULT;
    var results = HttpLimits.Results.DEFAULT;
    var streams = HttpLimits.Streams.DEFAULT;
    assertThat(text)
        .contains("At most " + HttpLimits.Connections.DEFAULT.openMax() + " at once")
        .contains(streams.openMax() + " streams")
        .contains("nothing for " + streams.stallTimeout().toMinutes() + " minutes")
        .contains(
            SubscriptionHandler.ID_HEADER,
            SubscriptionHandler.HASH_HEADER,
            SubscriptionHandler.HEARTBEAT_HEADER)
        .contains(requests.perRouteMax() + " requests of one route")
        .contains((requests.bytesMax() >> 20) + " MiB")
        .contains("up to " + (ReturnedRows.BYTES_LIMIT >> 20) + " MiB")
        .contains("for " + requests.memoryWaitMax().toSeconds() + " s")
        .contains(results.streamsMax() + " results")
        .contains((results.spillBytesMax() >> 30) + " GiB")
        .contains((results.totalSpillBytesMax() >> 30) + " GiB")
        .contains(results.stallTimeout().toSeconds() + " s")
        .contains(QueryHandler.TIMEOUT_DEFAULT.toSeconds() + " seconds");
  }
}
