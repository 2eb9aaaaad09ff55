package dev.verdigris.client;

import java.util.List;

/// The statements of a transaction, encoded for sending. It lets one thread encode the next
/// transaction while another waits for the previous one.
public final class EncodedTransaction {
  private final byte[] body;

  private EncodedTransaction(byte[] body) {
    this.body = body;
  }

  /// @throws IllegalArgumentException if a parameter has an unsupported type
  public static EncodedTransaction of(List<Statement> statements) {
    return new EncodedTransaction(Json.statements(statements));
  }

  byte[] body() {
    return body;
  }
}
