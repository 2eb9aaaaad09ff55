package dev.verdigris.http.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.http.RawClient;
import dev.verdigris.http.message.ApiPaths;
import dev.verdigris.http.message.RequestHead;
import dev.verdigris.http.message.RequestMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RequestDecoderTest {
  private static final List<String> REQUESTS =
      List.of(
          RawClient.post(ApiPaths.QUERIES, "\"SELECT 1\""),
          RawClient.post(ApiPaths.QUERIES, "1"),
          RawClient.post(ApiPaths.QUERIES, ""),
          RawClient.post(ApiPaths.QUERIES, RawClient.post(ApiPaths.QUERIES, "within a body")),
          RawClient.post(ApiPaths.TRANSACTIONS, "[]", "authorization: Bearer one"),
          RawClient.post(ApiPaths.TRANSACTIONS, "[[]]", "authorization: Bearer two"),
          RawClient.post(ApiPaths.TRANSACTIONS, "[]", "x: content-length: 2"),
          RawClient.post(ApiPaths.TRANSACTIONS, "[]", "content-length: 2"),
          RawClient.post(ApiPaths.TRANSACTIONS, "0\r\n\r\n", "transfer-encoding: chunked"),
          "POST /v1/queries HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n",
          "GET /v1/health HTTP/1.1\r\n\r\n");

  private final EmbeddedChannel channel =
      new EmbeddedChannel(new RequestDecoder(new HttpDecoderConfig()));

  @Test
  void cachesTransactionAndQueryHeadsSeparately() {
    assertThat(usesFastPath(RawClient.post(ApiPaths.QUERIES, "1"))).isFalse();
    assertThat(usesFastPath(RawClient.post(ApiPaths.TRANSACTIONS, "1"))).isFalse();

    assertThat(usesFastPath(RawClient.post(ApiPaths.QUERIES, "1".repeat(100)))).isTrue();
    assertThat(usesFastPath(RawClient.post(ApiPaths.TRANSACTIONS, "22"))).isTrue();
  }

  @Test
  void largeOrExpectContinueRequestsBypassCache() {
    for (String request :
        List.of(
            RawClient.post(ApiPaths.QUERIES, "1".repeat(RequestMemory.SMALL_BODY_BYTES_MAX + 1)),
            RawClient.post(ApiPaths.QUERIES, "1", "x: " + "y".repeat(CachedRequestHead.BYTES_MAX)),
            RawClient.post(ApiPaths.QUERIES, "1", "expect: 100-continue"))) {
      assertThat(List.of(usesFastPath(request), usesFastPath(request))).containsOnly(false);
    }
  }

  @Test
  void rejectsTooManyPipelinedRequests() {
    String one = RawClient.post(ApiPaths.QUERIES, "1");
    String many = one.repeat(RequestDecoder.PIPELINED_MAX);
    assertThat(List.of(usesFastPath(many), usesFastPath(many))).containsExactly(false, true);

    assertThatThrownBy(() -> usesFastPath(many + one)).hasMessageContaining("pipelined requests");
  }

  @Test
  @Tag("long")
  void matchesNettyOnFragmentedAndCorruptedInput() {
    for (long seed = 1; seed <= 3_000; seed++) {
      List<String> fragments = fragments(new SplittableRandom(seed));

      assertThat(decode(new RequestDecoder(new HttpDecoderConfig()), fragments))
          .as("seed %d: %s", seed, fragments)
          .isEqualTo(decode(new HttpRequestDecoder(), fragments));
    }
  }

  private static List<String> fragments(SplittableRandom random) {
    var all = new StringBuilder();
    for (int i = 0; i < 4; i++) {
      all.repeat(REQUESTS.get(random.nextInt(REQUESTS.size())), random.nextInt(1, 4));
    }
    String corruptions = "019 \t\r\n:,+-x";
    int at =
        random.nextBoolean()
            ? random.nextInt(all.length())
            : Math.max(1, all.indexOf("\r\n\r\n", random.nextInt(all.length()))) - 1;
    all.replace(
        at,
        at + random.nextInt(2),
        String.valueOf(corruptions.charAt(random.nextInt(corruptions.length())))
            .repeat(random.nextInt(3)));
    var fragments = new ArrayList<String>();
    for (int from = 0; from < all.length(); from += fragments.getLast().length()) {
      fragments.add(all.substring(from, Math.min(all.length(), from + random.nextInt(1, 600))));
    }
    return fragments;
  }

  /// Returns the decoded heads and bodies in order, with `false` for each malformed message.
  private static List<Object> decode(HttpRequestDecoder decoder, List<String> fragments) {
    var decoding = new EmbeddedChannel(decoder);
    fragments.forEach(fragment -> decoding.writeInbound(bytes(fragment)));
    var decoded = new ArrayList<Object>();
    var body = new StringBuilder();
    for (Object message : decoding.inboundMessages()) {
      switch (message) {
        case BufferedRequest request ->
            decoded.addAll(
                List.of(request.head(), new String(request.body(), StandardCharsets.UTF_8)));
        case HttpObject part when part.decoderResult().isFailure() -> decoded.add(false);
        case HttpRequest head -> decoded.add(RequestHead.of(head));
        case HttpContent part -> {
          body.append(part.content().toString(StandardCharsets.UTF_8));
          if (part instanceof LastHttpContent) {
            decoded.add(body.toString());
            body.setLength(0);
          }
        }
        default -> throw new AssertionError(message);
      }
    }
    decoding.finishAndReleaseAll();
    return decoded;
  }

  private boolean usesFastPath(String request) {
    channel.writeInbound(bytes(request));
    boolean usesFastPath = channel.inboundMessages().peek() instanceof BufferedRequest;
    channel.releaseInbound();
    return usesFastPath;
  }

  private static ByteBuf bytes(String text) {
    return Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8));
  }
}
