package dev.verdigris.http.transport;

import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;

/// Extends Netty's HTTP/1.1 encoder with responses to `HEAD` requests.
final class ResponseEncoder extends HttpResponseEncoder {
  /// The head of a response to a `HEAD` request. Any content that follows it is not sent.
  static final class HeadOnly extends DefaultHttpResponse {
    HeadOnly(HttpResponseStatus status) {
      super(HttpVersion.HTTP_1_1, status);
    }
  }

  @Override
  protected boolean isContentAlwaysEmpty(HttpResponse response) {
    return response instanceof HeadOnly || super.isContentAlwaysEmpty(response);
  }
}
