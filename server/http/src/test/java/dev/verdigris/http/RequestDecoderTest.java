package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
  void transactionsAndQueriesInTurnAreParsedOnceEach() {
    assertThat(isWhole(RawClient.post(ApiPaths.QUERIES, "1"))).isFalse();
    assertThat(isWhole(RawClient.post(ApiPaths.TRANSACTIONS, "1"))).isFalse();

    assertThat(isWhole(RawClient.post(ApiPaths.QUERIES, "1".repeat(100)))).isTrue();
    assertThat(isWhole(RawClient.post(ApiPaths.TRANSACTIONS, "22"))).isTrue();
  }

  @Test
  void whatIsLargeOrExpectsAWordIsParsedEachTime() {
    for (String request :
        List.of(
            RawClient.post(ApiPaths.QUERIES, "1".repeat(RequestMemory.SMALL_BODY_BYTES_MAX + 1)),
            RawClient.post(ApiPaths.QUERIES, "1", "x: " + "y".repeat(CachedRequestHead.BYTES_MAX)),
            RawClient.post(ApiPaths.QUERIES, "1", "expect: 100-continue"))) {
      assertThat(List.of(isWhole(request), isWhole(request))).containsOnly(false);
    }
  }

  @Test
  void tooManyRequestsAtOnceAreRefused() {
    String one = RawClient.post(ApiPaths.QUERIES, "1");
    String many = one.repeat(RequestDecoder.PIPELINED_MAX);
    assertThat(List.of(isWhole(many), isWhole(many))).containsExactly(false, true);

    assertThatThrownBy(() -> isWhole(many + one)).hasMessageContaining("requests at once");
  }

  @Test
  void howeverBytesAreCutOrSpoiltTheyMeanWhatTheyDoToNetty() {
    for (long seed = 1; seed <= 3_000; seed++) {
      List<String> pieces = pieces(new SplittableRandom(seed));

      assertThat(meaning(new RequestDecoder(new HttpDecoderConfig()), pieces))
          .as("seed %d: %s", seed, pieces)
          .isEqualTo(meaning(new HttpRequestDecoder(), pieces));
    }
  }

  private static List<String> pieces(SplittableRandom random) {
    var all = new StringBuilder();
    for (int i = 0; i < 4; i++) {
      all.repeat(REQUESTS.get(random.nextInt(REQUESTS.size())), random.nextInt(1, 4));
    }
    String odd = "019 \t\r\n:,+-x";
    int at =
        random.nextBoolean()
            ? random.nextInt(all.length())
            : Math.max(1, all.indexOf("\r\n\r\n", random.nextInt(all.length()))) - 1;
    all.replace(
        at,
        at + random.nextInt(2),
        String.valueOf(odd.charAt(random.nextInt(odd.length()))).repeat(random.nextInt(3)));
    var pieces = new ArrayList<String>();
    for (int from = 0; from < all.length(); from += pieces.getLast().length()) {
      pieces.add(all.substring(from, Math.min(all.length(), from + random.nextInt(1, 600))));
    }
    return pieces;
  }

  /// Heads and bodies in turn, and where something is malformed.
  private static List<Object> meaning(HttpRequestDecoder decoder, List<String> pieces) {
    var decoding = new EmbeddedChannel(decoder);
    pieces.forEach(piece -> decoding.writeInbound(bytes(piece)));
    var meaning = new ArrayList<Object>();
    var body = new StringBuilder();
    for (Object message : decoding.inboundMessages()) {
      switch (message) {
        case WholeRequest whole ->
            meaning.addAll(List.of(whole.head(), new String(whole.body(), StandardCharsets.UTF_8)));
        case HttpObject part when part.decoderResult().isFailure() -> meaning.add(false);
        case HttpRequest head -> meaning.add(RequestHead.of(head));
        case HttpContent part -> {
          body.append(part.content().toString(StandardCharsets.UTF_8));
          if (part instanceof LastHttpContent) {
            meaning.add(body.toString());
            body.setLength(0);
          }
        }
        default -> throw new AssertionError(message);
      }
    }
    decoding.finishAndReleaseAll();
    return meaning;
  }

  private boolean isWhole(String request) {
    channel.writeInbound(bytes(request));
    boolean isWhole = channel.inboundMessages().peek() instanceof WholeRequest;
    channel.releaseInbound();
    return isWhole;
  }

  private static ByteBuf bytes(String text) {
    return Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8));
  }
}
