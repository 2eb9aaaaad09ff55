package dev.verdigris.templates;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.client.StreamOptions;
import dev.verdigris.client.Subscription;
import dev.verdigris.client.VerdigrisClient;

/// Queries a node over its HTTP API, for the `template` command.
public record HttpQuerySource(VerdigrisClient client) implements QuerySource {
  private static final int BAD_REQUEST = 400;

  @Override
  public void query(Statement query, RowSink rows) {
    try {
      client.query(query, null, rows);
    } catch (ClientException failure) {
      throw translate(failure);
    }
  }

  @Override
  public Watch watch(Statement query) {
    try {
      return new SubscriptionWatch(client.subscribe(query, StreamOptions.DEFAULT.skippingRows()));
    } catch (ClientException failure) {
      throw translate(failure);
    }
  }

  private static QueryException translate(ClientException failure) {
    return new QueryException(
        String.valueOf(failure.getMessage()), failure.status() == BAD_REQUEST, failure);
  }

  private record SubscriptionWatch(Subscription events) implements Watch {
    @Override
    public void listen(Runnable onChange) {
      boolean started = false;
      try {
        for (LiveEvent event : events) {
          boolean changed =
              switch (event) {
                // The result starts again if changes may have been missed.
                case LiveEvent.Start _ -> started;
                case LiveEvent.Change _ -> true;
                case LiveEvent.Row _, LiveEvent.Complete _ -> false;
              };
          started = true;
          if (changed) {
            onChange.run();
          }
        }
      } catch (ClientException failure) {
        throw translate(failure);
      }
    }

    @Override
    public void close() {
      events.close();
    }
  }
}
