package dev.verdigris.verify;

/// Ends the comparison with a peer, because a replica did not give the expected response.
final class RequestFailedException extends Exception {
  private static final long serialVersionUID = 1;

  private final transient PeerStatus status;

  RequestFailedException(PeerStatus status) {
    super(status.detail());
    this.status = status;
  }

  static <T extends VerifyResponse> T expect(Class<T> type, VerifyResponse response)
      throws RequestFailedException {
    if (!type.isInstance(response)) {
      throw new RequestFailedException(PeerStatus.of(response));
    }
    return type.cast(response);
  }

  PeerStatus status() {
    return status;
  }
}
