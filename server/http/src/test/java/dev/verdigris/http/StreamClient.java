package dev.verdigris.http;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/// Reads an event stream line by line over HTTP/1.1.
final class StreamClient implements AutoCloseable {
  final HttpResponse<Stream<String>> response;
  private final Iterator<String> lines;

  StreamClient(HttpNode node, HttpRequest request) {
    try {
      response = node.client.send(request, BodyHandlers.ofLines());
    } catch (IOException | InterruptedException failure) {
      throw new AssertionError(failure);
    }
    lines = response.body().iterator();
  }

  static StreamClient post(HttpNode node, String target, String body) {
    return new StreamClient(
        node,
        HttpRequest.newBuilder(node.uri(target))
            .header("content-type", "application/json")
            .POST(BodyPublishers.ofString(body))
            .build());
  }

  static StreamClient get(HttpNode node, String target) {
    return new StreamClient(node, HttpRequest.newBuilder(node.uri(target)).build());
  }

  String header(String name) {
    return response.headers().firstValue(name).orElse("");
  }

  /// Waits for the next lines and returns them, with measured times replaced by 0.
  List<String> next(int count) {
    var next = new ArrayList<String>();
    while (next.size() < count) {
      next.add(lines.next().replaceAll("\"time\":[^,}]+", "\"time\":0"));
    }
    return next;
  }

  /// Returns true if the stream ended normally. Throws if the connection broke.
  boolean isAtEnd() {
    return !lines.hasNext();
  }

  @Override
  public void close() {
    response.body().close();
  }
}
