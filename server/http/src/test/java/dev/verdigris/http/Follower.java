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

/// Reads a stream of events line by line over HTTP/1.1.
final class Follower implements AutoCloseable {
  final HttpResponse<Stream<String>> response;
  private final Iterator<String> lines;

  Follower(HttpNode node, HttpRequest request) {
    try {
      response = node.client.send(request, BodyHandlers.ofLines());
    } catch (IOException | InterruptedException failure) {
      throw new AssertionError(failure);
    }
    lines = response.body().iterator();
  }

  static Follower post(HttpNode node, String target, String body) {
    return new Follower(
        node,
        HttpRequest.newBuilder(node.uri(target))
            .header("content-type", "application/json")
            .POST(BodyPublishers.ofString(body))
            .build());
  }

  static Follower get(HttpNode node, String target) {
    return new Follower(node, HttpRequest.newBuilder(node.uri(target)).build());
  }

  String header(String name) {
    return response.headers().firstValue(name).orElse("");
  }

  /// The next lines, waiting for them; times that were measured are 0 in them.
  List<String> next(int count) {
    var next = new ArrayList<String>();
    while (next.size() < count) {
      next.add(lines.next().replaceAll("\"time\":[^,}]+", "\"time\":0"));
    }
    return next;
  }

  /// True if the stream ends in order and not in a broken connection.
  boolean isAtEnd() {
    return !lines.hasNext();
  }

  @Override
  public void close() {
    response.body().close();
  }
}
